troupe_module(config_api_views
  SOURCES reader.cpp label_selector.cpp condition.cpp pod.cpp node.cpp workload.cpp
          service.cpp endpoint_slice.cpp lease.cpp scheduling.cpp namespace.cpp signing_request.cpp
          storage.cpp volume_shelf.cpp
  USES config_base config_api config_codec
  LINKS simdjson::simdjson)
target_link_libraries(config_api_views PRIVATE config_pki)

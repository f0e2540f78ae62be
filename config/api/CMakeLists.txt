set(api_sources json_text.cpp tree.cpp peek.cpp quantity.cpp request.cpp selector.cpp field_selector.cpp list_options.cpp
                field_manager.cpp cluster_addresses.cpp indexes.cpp)
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/object.cpp)
  list(APPEND api_sources object.cpp time.cpp)
endif()
troupe_module(config_api SOURCES ${api_sources}
  ALONE field_selector.cpp object.cpp field_manager.cpp
  USES config_base
  LINKS nlohmann_json::nlohmann_json simdjson::simdjson)

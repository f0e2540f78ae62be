# The texts become one constant at configure time.
set(all_texts "")
foreach(name shared access admissionregistration apiextensions apps autoscaling batch core core_pods core_volumes
             flowcontrol meta networking resource scheduling storage)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/texts/${name}.txt)
  file(READ texts/${name}.txt one_text)
  string(APPEND all_texts "${one_text}\n")
endforeach()
set(embedded_texts ${PROJECT_BINARY_DIR}/generated/actors/api/discovery/texts_source.cpp)
configure_file(texts_source.cpp.in ${embedded_texts} @ONLY)

troupe_module(actors_api_discovery
  SOURCES discovery.cpp openapi.cpp openapi_schema.cpp openapi_paths.cpp openapi_gnostic.cpp
          texts.cpp ${embedded_texts}
  USES config_base config_schema config_codec LINKS nlohmann_json::nlohmann_json)

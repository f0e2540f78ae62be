# Asked at every build, since npm may have come meanwhile; the file is written only when it changes.
set(built ${CMAKE_CURRENT_BINARY_DIR}/built.cpp)
add_custom_target(console_bundle COMMAND ${PROJECT_SOURCE_DIR}/console/build ${built}
  BYPRODUCTS ${built} COMMENT "The console's files" VERBATIM)
troupe_module(console_built SOURCES ${built} USES config_base)
add_dependencies(console_built console_bundle)

troupe_module(actors_console SOURCES files.cpp usher.cpp
  USES console_built actors_api_front api_auth LINKS nlohmann_json::nlohmann_json)

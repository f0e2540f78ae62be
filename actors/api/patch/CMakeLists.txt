troupe_module(api_patch
  SOURCES json_patch.cpp strategic.cpp element_order.cpp doubled.cpp
  USES config_codec config_schema
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_patch ALIAS api_patch) # pure code: no CAF

troupe_module(manifests SOURCES objects.cpp directory.cpp keeper.cpp USES config_versions config_api
  LINKS nlohmann_json::nlohmann_json)

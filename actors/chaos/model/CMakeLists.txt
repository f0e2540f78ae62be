troupe_module(chaos_model SOURCES span.cpp fault.cpp picture.cpp journal.cpp
  USES config_base LINKS nlohmann_json::nlohmann_json)

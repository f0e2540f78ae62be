troupe_module(netd_firewall SOURCES table.cpp read.cpp needs.cpp words.cpp firewall.cpp
  USES netd_host netd_model config_api
  LINKS nlohmann_json::nlohmann_json)

troupe_module(netd_upkeep
  SOURCES fit.cpp layout.cpp standing.cpp reach.cpp host_ports.cpp upkeep.cpp removal.cpp
  USES netd_firewall netd_podnet netd_proxy
  LINKS nlohmann_json::nlohmann_json)

troupe_module(netd_upkeep
  SOURCES fit.cpp layout.cpp standing.cpp reach.cpp path.cpp probing.cpp situation.cpp
          carriers.cpp host_ports.cpp upkeep.cpp removal.cpp
  USES netd_bgp netd_firewall netd_podnet netd_proxy netd_udp
  LINKS nlohmann_json::nlohmann_json)

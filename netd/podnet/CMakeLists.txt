troupe_module(netd_podnet
  SOURCES offer.cpp plan.cpp pod_network.cpp vxlan.cpp guard_rules.cpp guard.cpp carrier_set.cpp
  USES netd_host config_api config_api_views
  LINKS nlohmann_json::nlohmann_json)

troupe_module(netd_roster SOURCES roster.cpp USES config_base)
add_subdirectory(bgp)
add_subdirectory(udp)

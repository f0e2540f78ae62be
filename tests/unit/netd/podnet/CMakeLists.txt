# The driver's cases need root (network namespaces); those with pods also the CNI plugins.
troupe_test(unit_netd_podnet SOURCES plan_test.cpp pod_network_test.cpp fit_test.cpp firewall_test.cpp
  way_test.cpp overlay_test.cpp change_test.cpp
  USES netd_podnet netd_proxy netd_upkeep
  LINKS nlohmann_json::nlohmann_json)
troupe_test(unit_netd_carriers
  SOURCES bgp/plan_test.cpp bgp/speaker_test.cpp udp/table_test.cpp udp/overlay_test.cpp
  USES netd_bgp netd_udp)

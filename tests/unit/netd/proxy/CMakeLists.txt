# The drivers' cases need root: they make network namespaces of their own.
troupe_test(unit_netd_proxy
  SOURCES rules_test.cpp iptables_test.cpp packets_test.cpp table_test.cpp ways_test.cpp routed_test.cpp
          modes_test.cpp ipvs_servers_test.cpp backends_test.cpp detours_test.cpp ipvs_test.cpp userspace_test.cpp
  USES netd_proxy netd_userspace_process netd_firewall netd_host tests_packets)

troupe_test(unit_netd_dns SOURCES resolver_test.cpp USES netd_dns)

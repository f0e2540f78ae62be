troupe_test(unit_netd_model SOURCES routes_test.cpp claims_test.cpp difference_test.cpp USES netd_model)

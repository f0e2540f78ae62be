troupe_test(unit_usage SOURCES usage_test.cpp USES usage)

troupe_test(unit_chaos_data SOURCES linearizability_test.cpp USES chaos_data)

troupe_test(unit_actors_chaos_run SOURCES read_test.cpp choice_test.cpp run_test.cpp shrink_test.cpp USES chaos_run)

troupe_test(unit_chaos_data
  SOURCES linearizability_test.cpp data_judges_test.cpp data_test.cpp processes_test.cpp
  USES chaos_data chaos_processes)

troupe_test(unit_actors_bench SOURCES histogram_test.cpp phrase_counter_test.cpp race_test.cpp row_test.cpp
  tally_test.cpp
  USES actors_bench_core
  LINKS nlohmann_json::nlohmann_json)

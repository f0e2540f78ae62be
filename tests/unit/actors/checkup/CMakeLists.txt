troupe_test(unit_actors_checkup PCH SOURCES checkup_test.cpp upkeep_test.cpp
  USES actors_checkup actors_kernel_simulated main_upkeep main_bundle manifests)

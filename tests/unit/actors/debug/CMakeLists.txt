troupe_test(unit_actors_debug PCH
  SOURCES cores_test.cpp agent_test.cpp replay_test.cpp
  USES actors_debug actors_kernel_simulated)

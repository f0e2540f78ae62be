troupe_test(unit_actors_chaos_agent PCH
  SOURCES agent_test.cpp host_test.cpp
  USES actors_chaos_agent chaos_agent_host actors_kernel_simulated)

troupe_test(unit_actors_endpoint_sync PCH
  SOURCES roll_call_test.cpp confirmer_test.cpp rollouts_test.cpp
  USES actors_endpoint_sync actors_kernel_simulated LINKS nlohmann_json::nlohmann_json)

troupe_test(unit_actors_client PCH SOURCES wire_test.cpp informer_test.cpp shelf_test.cpp failover_test.cpp
  ALONE failover_test.cpp
  USES actors_client actors_kernel_simulated)

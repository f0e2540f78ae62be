troupe_test(unit_actors_kernel PCH
  SOURCES ask_test.cpp envelope_test.cpp home_test.cpp links_test.cpp pool_test.cpp supervision_test.cpp supervisor_test.cpp
          trace_test.cpp urgency_test.cpp wire_test.cpp
  ALONE wire_test.cpp supervisor_test.cpp
  USES actors_kernel_simulated)

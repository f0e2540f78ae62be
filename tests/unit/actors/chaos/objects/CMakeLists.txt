troupe_test(unit_chaos_objects SOURCES mirror_test.cpp judges_test.cpp rest_test.cpp probes_test.cpp
  USES chaos_objects chaos_probes)

troupe_test(unit_store_base SOURCES derived_test.cpp hash_test.cpp index_test.cpp record_test.cpp wire_test.cpp
  USES store_base)

troupe_test(
  unit_store_kv SOURCES engine_test.cpp merging_test.cpp patient_files_test.cpp rocksdb_crash_test.cpp USES store_kv store_kv_rocksdb)

troupe_test(unit_config_batch SOURCES batch_test.cpp USES config_batch config_api)

troupe_test(unit_config_api_values
  SOURCES field_manager_test.cpp quantity_test.cpp selector_test.cpp peek_test.cpp json_text_test.cpp indexes_test.cpp
  USES config_api)
troupe_test(unit_config_api_object SOURCES object_test.cpp USES config_api)

troupe_test(unit_config_base
  SOURCES result_test.cpp random_test.cpp encoding_test.cpp printable_test.cpp persistent_set_test.cpp
          ip_range_test.cpp
  USES config_base)

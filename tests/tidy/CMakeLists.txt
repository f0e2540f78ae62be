troupe_test(tidy
  SOURCES tidy_test.cpp structure_test.cpp settings_test.cpp pages_test.cpp source_tree.cpp
  USES config_settings)

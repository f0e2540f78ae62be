troupe_test(unit_actors_api_pipeline
  SOURCES story_test.cpp strategy_test.cpp remove_test.cpp dry_run_test.cpp size_test.cpp read_test.cpp parts_test.cpp fuzz_test.cpp eviction_test.cpp apply_test.cpp apply_rules_test.cpp owners_test.cpp access_test.cpp
    versions_test.cpp certificates_test.cpp every_kind_test.cpp forms_test.cpp selection_test.cpp paths_test.cpp custom_definition_test.cpp custom_object_test.cpp custom_value_test.cpp proxied_test.cpp
    splice_test.cpp
  ALONE certificates_test.cpp access_test.cpp custom_value_test.cpp
  USES api_pipeline api_admission LINKS nlohmann_json::nlohmann_json)
troupe_test(unit_actors_api_indexes
  SOURCES indexes_test.cpp families_test.cpp ../admission/quota_count_test.cpp ../auth/node_pods_test.cpp
  USES api_pipeline api_admission LINKS nlohmann_json::nlohmann_json)

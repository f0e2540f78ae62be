troupe_test(unit_actors_controllers
  SOURCES ${PROJECT_SOURCE_DIR}/tests/support/world.cpp expectations_test.cpp selection_test.cpp replica_set_test.cpp
          deployment_test.cpp namespace_test.cpp endpoints_test.cpp collector_test.cpp aggregated_test.cpp
          housekeeping_test.cpp role_aggregation_test.cpp volume_protection_test.cpp disruption_test.cpp quota_test.cpp certificates_test.cpp custom_kinds_test.cpp
          account_tokens_test.cpp event_ttl_test.cpp service_addresses_test.cpp affinity_eviction_test.cpp rest_test.cpp
          node_health_test.cpp suspicion_test.cpp taint_eviction_test.cpp
  ALONE node_health_test.cpp suspicion_test.cpp taint_eviction_test.cpp
  USES actors_controllers LINKS nlohmann_json::nlohmann_json)

troupe_test(unit_actors_controllers_shell
  PCH
  SOURCES ${PROJECT_SOURCE_DIR}/tests/support/world.cpp world_api.cpp shell_test.cpp table_test.cpp reconciler_test.cpp disruption_shell_test.cpp
          registrations_test.cpp guard_test.cpp ledgers_test.cpp
  ALONE disruption_shell_test.cpp registrations_test.cpp ledgers_test.cpp
  USES actors_controllers_shell actors_api_policy actors_kernel_simulated LINKS nlohmann_json::nlohmann_json)

troupe_test(unit_actors_controllers_pipeline
  SOURCES pipeline_test.cpp
  USES actors_controllers_shell actors_scheduler api_pipeline api_admission
  LINKS nlohmann_json::nlohmann_json)
troupe_busy(unit_actors_controllers)

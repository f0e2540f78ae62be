troupe_module(api_rules
  SOURCES rules.cpp errors.cpp custom_definition.cpp structural.cpp names.cpp checks.cpp pod.cpp paths.cpp runtime_class.cpp container.cpp pod_update.cpp pod_parts.cpp pod_running.cpp workload.cpp job.cpp autoscaler.cpp fair_share.cpp
          network.cpp cluster.cpp event.cpp budgets.cpp storage.cpp signing_request.cpp defaults.cpp pod_defaults.cpp warnings.cpp warnings_pod.cpp webhooks.cpp
          warnings_custom.cpp warnings_secret.cpp
          cel_of_schemas.cpp cel_of_objects.cpp policy_programs.cpp admission_policies.cpp
  ALONE names.cpp
  USES config_api config_batch config_cel config_codec config_pki config_schema
  LINKS nlohmann_json::nlohmann_json re2)
add_library(actors_api_rules ALIAS api_rules) # pure code: no CAF

troupe_module(api_pipeline
  SOURCES prepare.cpp context.cpp dry_run.cpp keys.cpp kinds.cpp definitions.cpp body.cpp change.cpp allocate.cpp answer.cpp answer_list.cpp create.cpp update.cpp apply.cpp managed_fields.cpp remove.cpp list.cpp watch.cpp scale.cpp binding.cpp eviction.cpp
          reviews.cpp tokens.cpp virtual_kinds.cpp proxied.cpp escalation.cpp size.cpp spelling.cpp strategy.cpp signing_requests.cpp
          calls.cpp configured.cpp conversion.cpp converted_reads.cpp uninitialized.cpp
          service_addresses.cpp service_families.cpp finish.cpp splice.cpp candidates.cpp event_sweep.cpp parsed.cpp
  USES api_apply api_patch api_rules api_auth config_api config_codec config_pki config_schema config_versions
       store_base
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_pipeline ALIAS api_pipeline) # pure code: no CAF

troupe_module(why
  SOURCES look.cpp facts.cpp answer.cpp ask.cpp wanted.cpp explain.cpp situations.cpp placement.cpp
          pods.cpp pod_ending.cpp scheduling.cpp pod_starting.cpp pod_running.cpp
          workload.cpp batch.cpp service.cpp name_space.cpp claim.cpp node.cpp any.cpp service_rules.cpp
          field.cpp field_why.cpp request.cpp election.cpp intake.cpp reader.cpp inquire.cpp
  ALONE placement.cpp
  USES checkup_core actors_scheduler api_apply api_pipeline config_batch config_codec config_schema config_api config_api_views
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_why ALIAS why) # pure code: no CAF

troupe_module(config_batch SOURCES cron.cpp indexes.cpp zones.cpp
  USES config_base
  LINKS nlohmann_json::nlohmann_json ${ABSL_TIME} ${ABSL_TIME_ZONE})

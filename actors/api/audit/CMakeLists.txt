troupe_module(api_audit
  SOURCES policy.cpp event.cpp lines.cpp backlog.cpp
  USES api_auth api_rules config_api config_codec config_schema config_base
  LINKS nlohmann_json::nlohmann_json Threads::Threads)
add_library(actors_api_audit ALIAS api_audit) # no CAF

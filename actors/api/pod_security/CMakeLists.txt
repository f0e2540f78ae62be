troupe_module(api_pod_security
  SOURCES baseline.cpp restricted.cpp policy.cpp parts.cpp
  USES api_rules config_base
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_pod_security ALIAS api_pod_security) # pure code: no CAF

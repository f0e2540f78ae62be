troupe_module(api_auth
  SOURCES attributes.cpp authorize.cpp bearer.cpp bootstrap.cpp impersonate.cpp oidc.cpp node_rules.cpp pages.cpp pod_references.cpp policy.cpp
          node_pods.cpp rule.cpp session.cpp tokens.cpp
  ALONE tokens.cpp oidc.cpp bearer.cpp
  USES config_api config_codec config_pki config_schema store_base
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_auth ALIAS api_auth) # pure code: no CAF

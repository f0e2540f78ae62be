troupe_test(unit_actors_api_auth
  SOURCES authorize_test.cpp rbac_test.cpp policy_test.cpp tokens_test.cpp impersonate_test.cpp oidc_test.cpp
  ALONE oidc_test.cpp authorize_test.cpp
  USES api_auth config_bootstrap config_codec LINKS nlohmann_json::nlohmann_json)
troupe_test(unit_actors_api_session SOURCES session_test.cpp USES api_auth config_codec)

troupe_module(actors_api_policy SOURCES keeper.cpp inspection.cpp
  USES actors_client actors_kernel actors_controllers_shell api_auth api_fairness api_webhooks config_bootstrap
  LINKS nlohmann_json::nlohmann_json)

troupe_module(chaos_remote SOURCES remote.cpp orders.cpp
  USES chaos_model actors_api_http config_api config_kubeconfig LINKS nlohmann_json::nlohmann_json)

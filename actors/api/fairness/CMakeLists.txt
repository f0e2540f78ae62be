troupe_module(api_fairness
  SOURCES flow.cpp queues.cpp dispatcher.cpp board.cpp
  USES api_auth api_rules config_base store_base
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_fairness ALIAS api_fairness) # pure code: no CAF

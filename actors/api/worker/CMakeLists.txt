troupe_module(actors_api_worker
  SOURCES worker.cpp access.cpp core.cpp timed_admission.cpp job.cpp streams.cpp feed.cpp documents.cpp follow.cpp fair.cpp pace.cpp issuer.cpp outside.cpp held.cpp
          audience.cpp feeds.cpp spread.cpp
  USES actors_api_aggregator actors_client actors_kernel actors_api_pipeline api_admission actors_api_auth api_fairness api_meters config_bootstrap actors_api_discovery config_pki store_base
  LINKS nlohmann_json::nlohmann_json)

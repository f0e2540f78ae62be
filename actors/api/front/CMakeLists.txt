troupe_module(actors_api_front
  SOURCES front.cpp aggregated.cpp watch.cpp encoded.cpp connect.cpp health.cpp kubelet.cpp logs.cpp page.cpp page_gate.cpp
          page_links.cpp pods.cpp proxied.cpp proxied_target.cpp reply.cpp metrics.cpp observed.cpp remarks.cpp webhook.cpp
  USES actors_api_aggregator actors_client actors_kernel actors_api_http actors_api_pipeline actors_api_auth actors_api_audit api_meters config_bootstrap store_base
  LINKS nlohmann_json::nlohmann_json)

troupe_module(api_aggregation
  SOURCES directory.cpp merge.cpp described.cpp condition.cpp
  USES api_routes actors_api_discovery)
troupe_module(actors_api_aggregator
  SOURCES aggregator.cpp forward.cpp burst.cpp
  USES api_aggregation actors_api_outbound actors_client actors_kernel)

troupe_module(api_routes SOURCES route.cpp USES api_pipeline)
troupe_module(actors_api_outbound SOURCES clients.cpp USES api_routes actors_api_http)

troupe_module(api_matching SOURCES match.cpp request.cpp USES api_pipeline)

troupe_test(unit_actors_api_discovery SOURCES discovery_test.cpp texts_test.cpp openapi_test.cpp
  ALONE openapi_test.cpp
  USES actors_api_discovery)

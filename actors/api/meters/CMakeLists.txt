troupe_module(api_meters
  SOURCES access.cpp histogram.cpp
  USES config_api config_base)
add_library(actors_api_meters ALIAS api_meters) # no CAF

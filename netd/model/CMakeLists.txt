troupe_module(netd_model SOURCES claims.cpp departed.cpp ranges.cpp routes.cpp service.cpp stand_in.cpp ways.cpp
  USES config_base config_api config_api_views)

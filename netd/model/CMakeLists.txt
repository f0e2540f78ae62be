troupe_module(netd_model
  SOURCES claims.cpp ended.cpp endpoint_set.cpp port_endpoints.cpp ranges.cpp routes.cpp service.cpp
          stand_in.cpp ways.cpp
  USES config_base config_api config_api_views)

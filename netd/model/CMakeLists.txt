troupe_module(netd_model SOURCES departed.cpp routes.cpp service.cpp stand_in.cpp USES config_base config_api config_api_views)

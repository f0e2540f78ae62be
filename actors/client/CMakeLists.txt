troupe_module(actors_client SOURCES wire.cpp informer.cpp snapshot.cpp shelf.cpp kept_views.cpp failover.cpp types.cpp USES config_api actors_kernel)

troupe_module(netd_dns SOURCES message.cpp wire.cpp objects.cpp zone.cpp cache.cpp upstreams.cpp resolver.cpp
  ALONE wire.cpp # ldns' headers define macros with common names
  USES config_base config_api config_api_views)
target_link_libraries(netd_dns PRIVATE ${LDNS})

troupe_module(netd_dns_server SOURCES exchange.cpp server.cpp orders.cpp apart.cpp apart_server.cpp
  USES netd_dns netd_apart LINKS Threads::Threads)

troupe_module(actors_network SOURCES drivers.cpp network.cpp overlay.cpp picture.cpp
  USES actors_client actors_kernel config_settings netd_bgp netd_udp netd_podnet netd_proxy netd_upkeep)

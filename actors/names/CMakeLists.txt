troupe_module(actors_names SOURCES follower.cpp names.cpp start.cpp
  USES actors_client actors_kernel config_settings netd_dns_server netd_model runtime_host)

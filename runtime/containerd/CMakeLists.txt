troupe_module(runtime_containerd SOURCES config.cpp damage.cpp server.cpp strays.cpp
  USES config_base runtime_host)

troupe_module(netd_relay SOURCES relay.cpp USES config_base)
troupe_module(netd_balancer
  SOURCES balancer.cpp check.cpp choice.cpp run.cpp
  USES config_base config_pki netd_relay)

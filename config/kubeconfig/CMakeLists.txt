troupe_module(config_kubeconfig SOURCES kubeconfig.cpp webhook.cpp USES config_base config_codec config_pki
  LINKS yaml-cpp)

troupe_module(config_kubeconfig SOURCES kubeconfig.cpp user.cpp webhook.cpp USES config_base config_codec config_pki
  LINKS yaml-cpp nlohmann_json::nlohmann_json)

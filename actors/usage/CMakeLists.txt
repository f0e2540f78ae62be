troupe_module(usage SOURCES reading.cpp summary.cpp exposition.cpp resources.cpp
  USES config_api config_api_views runtime_usage runtime_disks LINKS nlohmann_json::nlohmann_json)

troupe_module(actors_usage SOURCES meter.cpp gatherer.cpp
  USES usage actors_kubelet_server actors_client actors_kernel)

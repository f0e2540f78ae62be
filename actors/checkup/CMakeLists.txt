troupe_module(checkup_core SOURCES ledger.cpp reports.cpp USES config_base config_api
  LINKS nlohmann_json::nlohmann_json)
troupe_module(actors_checkup SOURCES checkup.cpp USES checkup_core actors_kernel actors_client actors_kubelet_pod)

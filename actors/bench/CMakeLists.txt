# The pure part: what is counted and how it is said.
troupe_module(actors_bench_core SOURCES histogram.cpp phrase_counter.cpp race.cpp row.cpp tally.cpp
  USES config_base LINKS nlohmann_json::nlohmann_json)
troupe_module(actors_bench
  SOURCES patience.cpp closed_loop.cpp usage.cpp members.cpp linked.cpp troupe_target.cpp
          troupe_watch.cpp etcd_target.cpp api_target.cpp session.cpp scale.cpp upkeep.cpp
          store_load.cpp store_bench.cpp watch_bench.cpp api_bench.cpp list_pods.cpp
          one_object.cpp kubernetes.cpp cluster.cpp bindings.cpp cluster_loads.cpp cluster_bench.cpp
  USES actors_bench_core actors_kernel actors_kernel_asio actors_api_http actors_storage store_watch
       config_settings config_kubeconfig config_pki store_etcd runtime_host)

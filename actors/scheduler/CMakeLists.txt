# The core: what is decided.
troupe_module(actors_scheduler
  SOURCES core.cpp core_volumes.cpp picture/picture.cpp picture/counting.cpp picture/compile.cpp picture/shape.cpp picture/storage.cpp
          queue/queue.cpp
          framework/context.cpp framework/evaluate.cpp framework/candidates.cpp framework/explain.cpp
          framework/preempt.cpp framework/budgets.cpp
          plugins/unschedulable.cpp plugins/taints.cpp plugins/node_affinity.cpp
          plugins/resources.cpp plugins/volumes.cpp plugins/spread.cpp plugins/pod_affinity.cpp
          plugins/balanced.cpp plugins/images.cpp
  USES config_base config_api config_api_views)

# The shell: who acts on it.
troupe_module(actors_scheduler_shell
  SOURCES scheduler.cpp binder.cpp
  USES actors_scheduler actors_client actors_kernel actors_controllers_shell
  LINKS nlohmann_json::nlohmann_json)

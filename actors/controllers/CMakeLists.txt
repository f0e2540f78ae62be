# The cores of the workloads beyond Deployments.
troupe_module(controllers_workloads
  SOURCES workload/parent.cpp workload/history.cpp stateful_set/observed.cpp stateful_set/claims.cpp stateful_set/plan.cpp
          daemon_set/observed.cpp daemon_set/plan.cpp daemon_set/ledger.cpp job/observed.cpp job/ledger.cpp job/policy.cpp job/pods.cpp job/plan.cpp
          cron_job/plan.cpp config_roll/plan.cpp
  USES actors_controllers config_batch)

# The cores: what is decided.
troupe_module(actors_controllers
  SOURCES action.cpp selection.cpp disrupted.cpp expectations.cpp names.cpp json.cpp claim.cpp
          node_ipam/plan.cpp
          replica_set/plan.cpp replica_set/ledger.cpp
          deployment/plan.cpp deployment/rollout.cpp deployment/status.cpp deployment/pod_template.cpp
          role_aggregation/plan.cpp name_space/plan.cpp namespace_basics/plan.cpp pod_gc/plan.cpp
          collector/graph.cpp collector/plan.cpp custom_kinds/definition.cpp custom_kinds/names.cpp custom_kinds/plan.cpp migration/run.cpp
          certificates/signers.cpp certificates/plan.cpp token_cleaner/plan.cpp volume_protection/plan.cpp quota/due.cpp
          disruption/plan.cpp disruption/ledger.cpp disruption/spared.cpp account_tokens/plan.cpp event_ttl/due.cpp service_addresses/plan.cpp
          affinity_eviction/plan.cpp
          aggregated/local.cpp aggregated/survey.cpp aggregated/mirror.cpp collector/inquiry.cpp
          node_health/suspicion.cpp node_health/plan.cpp taint_eviction/plan.cpp
          endpoints/resolve.cpp endpoints/slices.cpp endpoints/legacy.cpp endpoints/mirror.cpp endpoints/ledger.cpp
  USES config_base config_api config_api_views config_codec config_pki config_schema)

troupe_module(autoscaler
  SOURCES autoscaler/view.cpp autoscaler/replicas.cpp autoscaler/behavior.cpp autoscaler/sources.cpp autoscaler/plan.cpp
  USES actors_controllers)

troupe_module(controllers_volumes
  SOURCES volumes/claim_plan.cpp volumes/volume_plan.cpp volumes/local.cpp volumes/attach.cpp volumes/ephemeral.cpp
          volumes/users.cpp
  USES actors_controllers)

# The shell: who acts on it.
troupe_module(actors_controllers_shell
  SOURCES shell/cache.cpp shell/work_queue.cpp shell/requests.cpp shell/questions.cpp shell/recount.cpp shell/reconciler.cpp
          shell/outbox.cpp shell/backlog.cpp shell/set_aside.cpp shell/subject.cpp shell/performing.cpp shell/quota_waits.cpp shell/guard.cpp
          node_ipam/register.cpp
          replica_set/register.cpp deployment/register.cpp endpoints/register.cpp
          stateful_set/register.cpp daemon_set/register.cpp job/register.cpp cron_job/register.cpp config_roll/register.cpp
          role_aggregation/register.cpp namespace_basics/register.cpp pod_gc/register.cpp collector/register.cpp
          certificates/register.cpp token_cleaner/register.cpp volume_protection/register.cpp
          volumes/register_binder.cpp volumes/register_pods.cpp
          node_health/register.cpp node_health/watcher.cpp taint_eviction/register.cpp
          disruption/keepers.cpp disruption/register.cpp autoscaler/register.cpp
          custom_kinds/register.cpp custom_kinds/remover.cpp migration/register.cpp collector/keeper.cpp name_space/register.cpp name_space/census.cpp name_space/emptier.cpp
          aggregated/register.cpp aggregated/follower.cpp
          quota/register.cpp quota/recounter.cpp account_tokens/register.cpp event_ttl/register.cpp event_ttl/ender.cpp
          service_addresses/register.cpp affinity_eviction/register.cpp controllers.cpp
  ALONE node_health/register.cpp taint_eviction/register.cpp service_addresses/register.cpp
  USES actors_controllers controllers_workloads actors_client actors_kernel config_schema config_settings autoscaler
  LINKS nlohmann_json::nlohmann_json)
target_link_libraries(actors_controllers_shell PRIVATE controllers_volumes)

# Pods and rollouts wait for the nodes' service rules.
troupe_module(actors_endpoint_sync
  SOURCES endpoint_sync/roll_call.cpp endpoint_sync/waits.cpp endpoint_sync/rollouts.cpp endpoint_sync/gate.cpp
          endpoint_sync/confirmer.cpp
  USES actors_controllers_shell)

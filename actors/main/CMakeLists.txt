troupe_module(actors_main_up
  SOURCES up/layout.cpp up/state.cpp up/files.cpp up/control.cpp up/supervise.cpp up/hollow_names.cpp
  USES actors_kernel actors_main_certificates config_settings config_pki config_kubeconfig netd_host runtime_host
  LINKS nlohmann_json::nlohmann_json)

# A master without its host: neither sockets nor RocksDB.
troupe_module(actors_main_master
  SOURCES master/master_parts.cpp master/control_plane.cpp master/bootstrap.cpp master/masters.cpp process/link_types.cpp
          master/renewal/plan.cpp master/renewal/renewer.cpp
  USES actors_kernel actors_trace actors_storage actors_storage_etcd actors_client actors_api_worker actors_api_policy api_auth
       actors_controllers_shell actors_endpoint_sync
       actors_scheduler_shell config_pki config_settings
  LINKS nlohmann_json::nlohmann_json)

# Certificates follow the settings and the clock.
troupe_module(actors_main_certificates
  SOURCES certificates/judge.cpp certificates/disk.cpp certificates/master_files.cpp certificates/admin_file.cpp
          certificates/remember.cpp certificates/visit.cpp certificates/watch.cpp certificates/plea.cpp
          certificates/registrar.cpp certificates/master_upkeep.cpp certificates/node_upkeep.cpp master/renewal/keeper.cpp
  USES actors_main_master actors_api_http api_auth config_api config_codec config_kubeconfig config_pki config_settings
  LINKS nlohmann_json::nlohmann_json)

# Addresses that change, and the virtual IP.
troupe_module(main_address
  SOURCES address/choice.cpp address/election.cpp address/follower.cpp address/masters_file.cpp address/search.cpp
          address/virtual_ip.cpp
  USES config_pki config_settings netd_host)
troupe_module(actors_main_address SOURCES address/keepers.cpp address/locate.cpp
  USES main_address actors_main_master actors_api_http)

# Founding and joining: the door on a master, and who stands before it.
troupe_module(actors_main_join
  SOURCES join/token.cpp join/protocol.cpp join/machine.cpp join/ask.cpp join/door.cpp join/enter.cpp
          join/vacancy.cpp join/again.cpp join/fitness.cpp join/newcomer.cpp join/holder.cpp join/original.cpp join/claimant.cpp
  USES main_address netd_surroundings runtime_preflight_survey actors_main_master
       actors_main_up actors_api_front api_auth config_settings config_pki
       config_kubeconfig config_codec config_api
  LINKS nlohmann_json::nlohmann_json)

troupe_module(main_upkeep
  SOURCES upkeep/judges.cpp upkeep/machine.cpp upkeep/local.cpp upkeep/snapshot_plan.cpp upkeep/snapshots.cpp
          upkeep/snapshot_list.cpp
  USES config_api config_pki config_settings runtime_containerd runtime_preflight_survey store_mvcc
  LINKS nlohmann_json::nlohmann_json)
troupe_module(actors_main_upkeep SOURCES upkeep/peers.cpp upkeep/chores.cpp
  USES main_upkeep manifests actors_checkup actors_storage api_auth)

troupe_module(main_figures SOURCES process/cores.cpp commands/behind.cpp
  USES config_base LINKS nlohmann_json::nlohmann_json)

troupe_module(actors_main
  SOURCES master/master.cpp master/status.cpp master/kubelet_clients.cpp master/master_secrets.cpp master/observers.cpp master/https_get.cpp master/etcd_store.cpp master/members.cpp
          node/node_places.cpp node/node_proxy.cpp node/node_images.cpp node/node_cordon.cpp node/node_network.cpp
          master/backups.cpp node/node.cpp node/node_masters.cpp process/pages.cpp process/trace_page.cpp process/trace_search.cpp process/trace_reader.cpp process/trace_of_all.cpp process/host_process.cpp process/enter.cpp
          master/master_edge.cpp master/master_pages.cpp master/master_tls.cpp
          master/why_page.cpp process/slow_page.cpp process/link_trouble.cpp process/output.cpp
          master/trace_export.cpp process/trace_spans.cpp process/trace_collector.cpp
          commands/processes.cpp commands/cluster.cpp commands/inspect.cpp commands/up_down.cpp commands/readiness.cpp
          node/node_kubelet.cpp node/node_runtime.cpp node/node_wishes.cpp node/hollow.cpp node/dead_pods.cpp
          commands/trace.cpp commands/trace_view.cpp commands/why.cpp commands/image.cpp commands/token.cpp
          commands/top.cpp commands/debug.cpp commands/replay.cpp commands/console.cpp commands/own_access.cpp
          commands/member.cpp commands/snapshot.cpp commands/recover.cpp commands/kube_apiserver.cpp commands/preflight.cpp
          commands/bench.cpp commands/convert.cpp commands/settings.cpp commands/options.cpp
  USES main_figures actors_main_upkeep actors_trace why config_versions actors_main_up actors_main_master actors_main_join actors_bench actors_kernel_asio actors_storage_disk store_etcd store_seal_configuration actors_api_front
       actors_main_address actors_kubelet actors_kubelet_server actors_console chaos_host actors_network actors_names actors_usage netd_balancer netd_userspace_process
       runtime_host runtime_containerd runtime_cri runtime_devices runtime_fake runtime_image runtime_preflight_survey actors_debug actors_chaos_gateway actors_kubelet_statics actors_kubelet_relief
  LINKS nlohmann_json::nlohmann_json CLI11::CLI11)

troupe_module(chaos_command SOURCES chaos/target.cpp chaos/wishes.cpp chaos/run.cpp chaos/by_hand.cpp
  USES actors_main chaos_remote chaos_run chaos_observers chaos_report chaos_record)

troupe_module(main_bundle
  SOURCES bundle/redactor.cpp bundle/contents.cpp bundle/machine.cpp bundle/cluster.cpp bundle/command.cpp
  USES actors_main LINKS re2 z)

add_subdirectory(install)

troupe_module(actors_main_certificate_commands
  SOURCES certificates/holdings.cpp certificates/list_command.cpp certificates/renew_command.cpp
          certificates/by_request.cpp certificates/kubeconfig_command.cpp
  USES actors_main)

add_executable(troupe program.cpp)
target_link_libraries(troupe PRIVATE main_bundle actors_main_install)
target_link_libraries(troupe PRIVATE actors_main chaos_command)
target_link_libraries(troupe PRIVATE actors_main_certificate_commands)
set_target_properties(troupe PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

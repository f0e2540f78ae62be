# The pure part: what a pod needs, decided in values.
troupe_module(actors_kubelet_pod
  SOURCES pod/amounts.cpp pod/view.cpp pod/plan.cpp pod/memory.cpp pod/status.cpp pod/environment.cpp pod/make.cpp requests.cpp
          pod/security.cpp pod/mounts.cpp pod/volumes.cpp pod/tokens.cpp pod/probes.cpp pod/base64.cpp pod/credentials.cpp node/limits.cpp node/pressure.cpp node/status.cpp
          pod/env_file.cpp pod/resize.cpp pod/restarts.cpp pod/recollection.cpp pod/huge_pages.cpp node/admission.cpp
          pod/allowance.cpp pod/aside.cpp pod/expansion.cpp pod/paths.cpp pod/services.cpp references/content.cpp
  USES config_api config_api_views runtime_base
  LINKS nlohmann_json::nlohmann_json)
target_link_libraries(actors_kubelet_pod PRIVATE config_codec)

troupe_module(kubelet_disks
  SOURCES disks/resolve.cpp disks/use.cpp disks/reports.cpp disks/overruns.cpp
  USES actors_kubelet_pod config_api_views runtime_disks)

# The shells and the machine's driver.
troupe_module(actors_kubelet
  SOURCES engine/book.cpp engine/engine.cpp
          pod/worker.cpp pod/worker_steps.cpp pod/worker_start.cpp pod/worker_images.cpp pod/worker_resize.cpp
          pod/worker_prepare.cpp pod/worker_probes.cpp pod/worker_status.cpp pod/worker_tokens.cpp
          pod/worker_contents.cpp pod/worker_references.cpp pod/worker_leaving.cpp
          pod/worker_variables.cpp pod/worker_disks.cpp disks/mounter.cpp disks/upkeep.cpp
          references/keeper.cpp node/agent.cpp node/gauge.cpp node/rotation.cpp
          recorder.cpp manager.cpp manager_room.cpp kubelet.cpp
  USES actors_kubelet_pod actors_kernel actors_client config_api_views runtime_host)
target_link_libraries(actors_kubelet PRIVATE kubelet_disks runtime_disks)

add_subdirectory(statics)
add_subdirectory(relief)

# What the kubelet answers over HTTPS.
troupe_module(actors_kubelet_server
  SOURCES server/access.cpp server/backends.cpp server/gate.cpp server/server.cpp server/streams.cpp
  USES actors_kubelet actors_api_http runtime_stream)

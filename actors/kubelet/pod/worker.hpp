// The actor of one pod: looks at the runtime, plans, performs the steps, tells the API.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/kubelet/disks/mounter.hpp"
#include "actors/kubelet/engine/protocol.hpp"
#include "actors/kubelet/pod/leaving.hpp"
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/pod/services.hpp"
#include "actors/kubelet/protocol.hpp"
#include "actors/kubelet/references/keeper.hpp"
#include "config/base/board.hpp"
#include "runtime/host/machine.hpp"

#include <memory>

namespace troupe::kubelet {

/// What all workers of a node share.
struct worker_settings {
  client::api_actor api;
  engine::engine_actor engine;
  recorder_actor recorder;
  manager_actor manager;
  referenced::keeper_actor references;
  mounting::mounter_actor mounter;
  std::shared_ptr<const disks::driver> disk_driver; // null: there is no mounter
  std::shared_ptr<kernel::blocking_pool> files; // for the host's calls
  std::shared_ptr<kernel::blocking_pool> probes;
  std::shared_ptr<runtime::host> host;
  std::shared_ptr<const node_facts> node;
  std::shared_ptr<board<known_services>> services; // written by the manager
  std::string runtime_name = "containerd"; // the scheme of container ids
  duration resync = 60s;                   // between calls of CSI drivers; for a resize that waits
  duration follow_contents = 10s;          // between tries when a token or a volume's files fail
  /// Adds a container's devices, and what their plugins want. Blocks. Null: the pod has none.
  std::function<result<void>(const api::object&, runtime::container_config&)> equip;
  leaving_settings leaving;
};

/// `orphan`: the API does not know this pod; only its uid and what runs of it count.
worker_actor spawn_worker(const kernel::place& at, std::shared_ptr<const worker_settings> with,
                          std::string uid, bool orphan);

} // namespace troupe::kubelet

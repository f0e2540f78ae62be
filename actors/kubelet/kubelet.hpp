// A whole kubelet as a supervision tree: runtime, recorder, node, and the pods under their manager.
//
//   auto parts = kubelet::assemble(process, {.node = {.name = "n1", .address = "10.99.2.1"}, ...});
//   tree.children.push_back({"kubelet", restart::always, kernel::subtree(parts.tree)});
//
// Many of them fit into one process: each hollow node is one.
#pragma once

#include "actors/kernel/pool.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/kubelet/engine/engine.hpp"
#include "actors/kubelet/node/status.hpp"
#include "actors/kubelet/pod/leaving.hpp"
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/protocol.hpp"
#include "actors/kubelet/references/keeper.hpp"
#include "config/base/board.hpp"
#include "runtime/disks/driver.hpp"
#include "runtime/host/machine.hpp"
#include "runtime/stream/log_watch.hpp"

#include <memory>
#include <string>

namespace troupe::kubelet {

struct settings {
  node_settings node;
  std::string data_dir;                     // volumes and logs of pods are below
  std::string pod_logs;                     // containers' logs; empty: data_dir/logs/pods
  std::string cgroup_root;                  // "/troupe/CLUSTER/NODE"
  bool systemd_cgroups = false;             // cgroup_root is below systemd's slices
  bool apparmor = false;                    // the machine enforces it
  std::vector<std::string> allowed_sysctls; // unsafe ones
  std::string cluster_dns;                  // the address pods ask; empty: the node's own
  std::vector<std::uint16_t> own_ports;     // TCP ports of Troupe on this machine
  std::string cluster_domain = "cluster.local";
  duration status_update = 10s;
  duration hurry = 100ms; // between looks until the node is Ready for the first time
  duration status_report = 5min;
  duration lease_duration = 40s;
  duration resync = 60s;          // see pod/worker.hpp
  duration follow_contents = 10s; // likewise, and between reads of what cannot be watched
  duration housekeeping = client::inform_every; // less than four times that
  std::size_t counted_events = 512;             // different events whose repetitions are counted
  std::uint64_t log_bytes = 10U << 20; // a container's log file is rotated beyond it
  std::uint32_t log_files = 5;         // of one container, the current one counted
  duration log_period = 10s;           // between looks at the logs
  /// stream::watch_logs, or a stand-in. Null: containers write no logs.
  std::function<stream::log_watch(std::string root, std::uint64_t most_bytes)> watch_logs;

  client::api_actor api; // acts as system:node:NAME
  /// Of pods with spec.nodeName=NAME (see pods_of), and of services; services may be null.
  client::informer_actor pod_informer;
  client::informer_actor service_informer;
  /// Null: the kubelet has its own.
  referenced::keeper_actor references;
  /// What the API and pod_informer are to other pods (statics/keeper.hpp); null: no static pods.
  client::api_actor static_api;
  client::informer_actor static_informer;
  /// Gives a container its devices (pod/worker.hpp); null: the node has no device plugins.
  std::function<result<void>(const api::object&, runtime::container_config&)> equip;

  engine::driver_source driver;
  engine::pulls pulls = engine::pulls::together;
  engine::turns starts;
  std::string runtime_name = "containerd"; // the scheme of container ids
  std::shared_ptr<runtime::host> host;
  runtime::machine_facts machine;                // what host->facts() said at the start
  std::shared_ptr<kernel::blocking_pool> files;  // 2 threads
  std::shared_ptr<kernel::blocking_pool> probes; // none may wait for another
  std::function<runtime::dns_config()> own_dns;  // resolv.conf now; null: as in `machine`
  std::shared_ptr<board<std::string>> network;   // what of it fails now, for the Node's status

  std::shared_ptr<disks::driver> disk_driver;    // null: no claims, CSI or NFS
  std::shared_ptr<kernel::blocking_pool> mounts; // for it; none may wait for another

  leaving_settings leaving;
};

struct assembled {
  kernel::tree tree;
  kernel::stable<manager_actor> manager; // answers find_pods
  kernel::stable<engine::engine_actor> engine;
  kernel::stable<recorder_actor> recorder;
  std::shared_ptr<const node_facts> facts;
  std::shared_ptr<node_boards> boards;
  kernel::stable<reporter_actor> reporter;
  /// Whoever watches the Node sets its version here, so that the kubelet's next look reads it.
  std::shared_ptr<board<revision>> node_version = std::make_shared<board<revision>>();
};

assembled assemble(const kernel::process_ptr& process, settings with);

/// The list and watch that pod_informer needs.
api::request pods_of(const std::string& node);
/// Likewise of all services.
api::request services_for(const std::string& node);

} // namespace troupe::kubelet

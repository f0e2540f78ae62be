// A node's meter: reads what the machine and its pods use when somebody asks, and every 10 s for
// five minutes after a question for CPU rates. One reading is made at a time, and serves all who
// wait for it.
#pragma once

#include "actors/kernel/links/links.hpp"
#include "actors/kubelet/server/server.hpp"
#include "actors/usage/protocol.hpp"
#include "runtime/disks/driver.hpp"
#include "runtime/host/machine.hpp"

namespace troupe::usage {

using meter_actor = reporter_actor::extend<proto::tell<kubelet::asked>>;

/// The prefixes of the paths that `asked` is for.
inline constexpr const char* meter_paths[] = {"/stats", "/metrics/resource", "/metrics/cadvisor"};

struct meter_dependencies {
  kubelet::manager_actor manager;
  engine::engine_actor engine;
  std::shared_ptr<const kubelet::node_facts> node;
  std::shared_ptr<runtime::host> host;
  std::shared_ptr<kernel::blocking_pool> files;
  std::shared_ptr<const disks::driver> claims{}; // null: the node keeps none
};

meter_actor spawn_meter(const kernel::place& at, meter_dependencies with);
/// What masters may say to it.
kernel::portal meter_portal(const meter_actor& of);

} // namespace troupe::usage

// What runs a node's containers.
#pragma once

#include "actors/kubelet/engine/engine.hpp"
#include "config/settings/node.hpp"
#include "runtime/containerd/server.hpp"
#include "runtime/cri/identity.hpp"

#include <atomic>
#include <thread>

namespace troupe::program {

/// The container runtime of a node: an own containerd, somebody's by its socket, or the simulated
/// one.
struct container_runtime {
  std::unique_ptr<containerd::server> own; // null: not ours
  std::shared_ptr<runtime::driver> driver; // null: simulated
  cri::identity is{.name = "containerd"};
  std::atomic<bool> prepared{false};
  std::jthread preparing; // imports images meanwhile; ends before the others
};

/// Waits half a minute for somebody else's.
result<void> start_runtime(const settings::node& with, container_runtime& to);
/// Of an own containerd: says why it does not run, and imports the images again that it has lost.
checkup::check runtime_check(const settings::node& with, container_runtime& on);
/// `address`: of the n-th sandbox of a driver; unset: 10.88.x.y.
engine::driver_source simulated_driver(const settings::node& with,
                                       std::function<std::string(std::uint32_t)> address = {});
engine::driver_source driver_of(const settings::node& with, const container_runtime& on);
/// Pods go on without this program, and need their network. A runtime that does not answer has
/// some.
bool pods_stay(const container_runtime& on);

} // namespace troupe::program

// The actor of podNetwork udp. Pods' packets pass between nodes while it lives: it has them moved
// in turns of some seconds on a driver's thread, so the trace has an entry for a turn, not a
// packet.
//
//   if (drivers.overlay)
//     tree.children.push_back(network::overlay_child(drivers.overlay));
#pragma once

#include "actors/kernel/pool.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "netd/podnet/udp/overlay.hpp"

namespace troupe::network {

struct overlay_dependencies {
  std::shared_ptr<netd::udp_overlay> overlay;
  std::shared_ptr<kernel::blocking_pool> pool; // of one thread, for this actor alone
  duration turn = 10s;
};

struct count_packets {
  using local_only = void;
};
struct counted_packets {
  using local_only = void;
  netd::udp_counts so_far;
};
using overlay_actor = caf::typed_actor<proto::ask<count_packets, counted_packets>>;

overlay_actor spawn_overlay(const kernel::place& at, overlay_dependencies with);

/// The child "overlay" of a node's tree, with a thread of its own.
kernel::child overlay_child(std::shared_ptr<netd::udp_overlay> overlay);

} // namespace troupe::network

// The actor that compares the machine with the node's thresholds, and evicts for lack of memory.
// It waits for no master and walks no directory; what takes long is left to relief/.
#pragma once

#include "actors/kubelet/node/agent.hpp"

namespace troupe::kubelet {

struct gauge_tick {
  using local_only = void;
};
using gauge_actor = caf::typed_actor<proto::tell<gauge_tick>>;

/// Writes the board `pressed`, and tells `reporter` when that changes.
gauge_actor spawn_gauge(const kernel::place& at, agent_settings with, reporter_actor reporter);

} // namespace troupe::kubelet

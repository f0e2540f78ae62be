// The actor that makes the rounds (round.hpp), and tells the manager and the Node of them.
#pragma once

#include "actors/kernel/pool.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/kubelet/protocol.hpp"
#include "actors/kubelet/relief/round.hpp"

namespace troupe::kubelet::relief {

struct warden_settings {
  round_settings round;
  duration every = 10s;
  manager_actor manager;
  recorder_actor recorder;
  std::shared_ptr<kernel::blocking_pool> thread; // one, which a round may keep for long
};

/// "relief", for the kubelet's tree.
kernel::child warden_child(const warden_settings& with);

} // namespace troupe::kubelet::relief

// After a power cut the API still shows a node's pods as ready. The masters keep them out of the
// Services until this actor has seen the kubelet report each of them (docs/adr/0052).
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/node_health/protocol.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::program {

/// Whether a process runs below this control group: "/kubepods".
bool pods_run_in(const std::string& cgroup);

/// For a node that starts while no pod runs. It must stand before the kubelet, to see the pods as
/// they were. Its `slot` is for a `node_health::report_actor`.
kernel::child dead_pods_child(const client::informer_actor& pods);

} // namespace troupe::program

// Hollow nodes: whole kubelets on the simulated runtime, by the thousand in one node's process
// (docs/adr/0031).
#pragma once

#include "actors/client/failover.hpp"
#include "actors/kubelet/kubelet.hpp"
#include "config/settings/node.hpp"

namespace troupe::program {

/// The hollow nodes of `with`, and their keeper of references. They start a few at a time, once the
/// masters let this node speak for them; until then standard error says what is missing, once.
/// `like`: the settings of this node's own kubelet, with `files` and `machine`.
std::vector<kernel::child> hollow_nodes(const kernel::process_ptr& process,
                                        const settings::node& with, kubelet::settings like,
                                        client::api_servers masters);

} // namespace troupe::program

// A node: kubelet, container runtime, service rules.
#pragma once

#include "config/base/result.hpp"
#include "config/settings/node.hpp"

namespace troupe::address {
class follower;
}

namespace troupe::program {

/// Runs until SIGTERM or SIGINT or until an actor that must not die does. The exit code.
/// `own` watches the machine's address, and stops it when that changes; null: nothing does.
result<int> run_node(const settings::node& with, address::follower* own = nullptr);

} // namespace troupe::program

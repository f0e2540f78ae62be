// What the kernel has counted of a container runtime's TCP connections.
#pragma once

#include "runtime/cri/stall.hpp"

namespace troupe::cri {

/// Those of the process that listens at `socket` (a path, or unix:///path), without the ones over
/// the loopback interface, which carry exec sessions. Empty where that process is in another PID
/// or network namespace, or the kernel lacks tcp_diag. Blocks for a few milliseconds.
connections connections_of(const std::string& socket);

} // namespace troupe::cri

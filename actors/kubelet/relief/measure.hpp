// What this machine says of processes. Blocking; what cannot be read counts as nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace troupe::kubelet::relief {

/// Threads by the control groups of their processes, as one text; systemd's `_` reads `-`.
std::map<std::string, std::int64_t> threads_by_group();

} // namespace troupe::kubelet::relief

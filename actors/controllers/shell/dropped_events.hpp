// For the metrics of a master.
#pragma once

#include <atomic>
#include <cstdint>

namespace troupe::control {

/// Events that this process's controllers and scheduler did not write because too many waited.
inline std::atomic<std::uint64_t> dropped_events{0}; // NOLINT(*-avoid-non-const-global-variables)

} // namespace troupe::control

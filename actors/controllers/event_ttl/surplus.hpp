// What /metrics says of Events that went early.
#pragma once

#include <atomic>
#include <cstdint>

namespace troupe::event_ttl {

/// Events that this process has deleted because there were more than maxEvents.
inline std::atomic<std::uint64_t> surplus_deleted{0}; // NOLINT(*-avoid-non-const-global-variables)

} // namespace troupe::event_ttl

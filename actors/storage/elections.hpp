// Changes of leadership as remarks in the trace, for `troupe why election`.
#pragma once

#include "store/raft/effects.hpp"
#include "store/raft/event.hpp"

namespace troupe::storage {

/// `by` made the Raft core go from `before` to `now`.
void remark_election(const raft::event& by, const raft::leadership& before,
                     const raft::leadership& now, const raft::configuration& members);

} // namespace troupe::storage

// Which worker serves a client. A client always meets the same one, so its requests arrive in the
// order in which it sent them, and its watches are found again.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/kernel/process.hpp"

#include <vector>

namespace troupe::api_worker {

struct worker_choice {
  std::vector<client::api_actor> workers; // at least one
  /// So many of them, from the first on and at least one, serve watches: each of those decodes
  /// every change that is watched. With more than one, whoever opens a watch must also pull it.
  std::size_t watching = 1;
  client::api_actor leases{}; // serves nodes' requests for their leases; null: the others do
};

/// One handle for them all. A client is a user, or in the leader scope a field manager.
client::api_actor spread(const kernel::process& in, worker_choice over);

} // namespace troupe::api_worker

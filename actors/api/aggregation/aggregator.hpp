// Keeps a master's directory of aggregated APIs: follows the APIServices, asks each endpoint of
// theirs for its resources, and on the leader writes what came of it into their status.
#pragma once

#include "actors/api/aggregation/forward.hpp"
#include "actors/api/outbound/clients.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/place.hpp"
#include "actors/storage/protocol.hpp"

namespace troupe::aggregation {

/// The actor's own: an answer has come, or a pause is over.
struct carry_on {
  using local_only = void;
  std::function<void()> with;
};
using aggregator_actor = caf::typed_actor<proto::tell<carry_on>>;

struct aggregator_dependencies {
  storage::replica_actor replica;
  storage::watch_hub_actor hub;
  client::api_actor api;
  std::shared_ptr<outbound::clients> clients;
  std::shared_ptr<directory> known;
  http::proxy_headers proxies;
};
aggregator_actor spawn_aggregator(const kernel::place& at, aggregator_dependencies with);

} // namespace troupe::aggregation

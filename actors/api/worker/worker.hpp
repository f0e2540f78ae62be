// The API of one master: runs requests through the pipeline against the local replica.
#pragma once

#include "actors/api/fairness/board.hpp"
#include "actors/api/http/credentials.hpp"
#include "actors/api/meters/access.hpp"
#include "actors/api/pipeline/admission.hpp"
#include "actors/api/pipeline/environment.hpp"
#include "actors/api/pipeline/kinds.hpp"
#include "actors/api/pipeline/parsed.hpp"
#include "actors/api/worker/documents.hpp"
#include "actors/api/worker/issuer.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/place.hpp"
#include "actors/storage/protocol.hpp"

#include <memory>

namespace troupe::aggregation {
class directory;
}
namespace troupe::outbound {
class clients;
}

namespace troupe::api_worker {

struct dependencies {
  storage::replica_actor replica;
  storage::watch_hub_actor hub;
  schema::catalog_ptr catalog;            // the built-in kinds
  std::shared_ptr<const documents> pages; // what is served beside resources
  pipeline::settings set;
  std::size_t max_streams = 100'000;   // open watches; more are refused with too_many_requests
  authn::token_authority_ptr tokens{}; // of service accounts; null: none are made or taken
  /// All kinds, shared by those that serve a process; null: this one keeps its own.
  std::shared_ptr<pipeline::served_kinds> kinds{};
  /// null: the default plugins.
  std::shared_ptr<const pipeline::admission_chain> admission{};
  std::uint32_t seats = 300;                // requests that are served at once, but for exempt ones
  std::shared_ptr<fairness::board> flows{}; // where they are counted; null: nowhere
  std::shared_ptr<meters::access> counts{}; // of who asks, and may; null: not counted
  std::shared_ptr<const oidc> issuer{};     // whose tokens are taken too; null: none
  /// Starts of paths that the gateway (actors/api/front) serves by itself: whoever may is answered
  /// 204.
  std::vector<std::string> elsewhere{};
  std::shared_ptr<outbound::clients> clients{};         // null: nobody can be called
  std::shared_ptr<aggregation::directory> aggregated{}; // null: the pipeline serves all
  http::proxy_headers proxies{};                        // how users are named to an aggregated API
  pipeline::parsed_objects objects{}; // shared by the workers that get a copy of these dependencies
  /// It serves only the nodes' leases: it goes before other actors, its writes go before others',
  /// and its seats are not taken from theirs.
  bool for_leases = false;
};

/// One worker; a master has several, each with its own watches. Whoever speaks to it is trusted to
/// have set `from` and `fence` rightly: the gateway and the portals stamp what comes from outside.
client::api_actor spawn_api(const kernel::place& at, dependencies with);

} // namespace troupe::api_worker

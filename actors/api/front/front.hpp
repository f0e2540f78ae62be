// The HTTP gateway of a master: turns what arrives by HTTPS into messages to the API, and back.
#pragma once

#include "actors/api/front/observed.hpp"
#include "actors/api/front/page.hpp"
#include "actors/api/http/client.hpp"
#include "actors/api/http/credentials.hpp"
#include "actors/api/http/server.hpp"
#include "actors/api/pipeline/kinds.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/place.hpp"
#include "actors/storage/protocol.hpp"
#include "config/schema/schema.hpp"

#include <caf/typed_actor.hpp>

#include <functional>
#include <memory>
#include <vector>

namespace troupe::aggregation {
class directory;
}
namespace troupe::outbound {
class clients;
}

namespace troupe::front {

/// One HTTP request that waits for its answer.
struct arrived {
  using local_only = void;
  std::shared_ptr<http::request> what;
  http::responder to;
};
using front_actor = caf::typed_actor<proto::tell<arrived>>;

struct disk_condition {
  std::string warning; // empty: nothing is wrong
  bool ready = true;   // what is wrong leaves this master of use
};

struct front_dependencies {
  std::vector<client::api_actor> workers; // watches stay with the worker that opened them
  storage::replica_actor replica;         // for /readyz
  schema::catalog_ptr catalog;            // the built-in kinds
  std::vector<page_entry> pages;
  /// How the store's disk is, for /readyz. May be null.
  std::function<disk_condition()> disk{};
  /// All kinds, as the workers know them.
  std::shared_ptr<const pipeline::served_kinds> kinds{};
  duration request_timeout = 60s; // of all but watches and streams; `timeout=` asks for less
  observers_ptr observers = std::make_shared<front::observers>(); // who looks on
  http::proxy_headers proxies{};                                  // who speaks for others, and how
  /// Reaches a node's kubelet for logs; null: none.
  std::function<std::shared_ptr<http::client>(const std::string& address, std::uint16_t port)>
    kubelet;
  std::shared_ptr<outbound::clients> clients{};         // null: nobody can be called
  std::shared_ptr<aggregation::directory> aggregated{}; // null: the pipeline serves all
};

/// Finds out who asks and whether they may; calls `then` once, with that or the reason why not.
/// `who` is whom the certificate names.
using page_judge =
  std::function<void(std::shared_ptr<const http::request> what, const api::user& who,
                     std::function<void(result<api::user>)> then)>;
/// Serves the page that the path belongs to; 404: there is none. For servers that are no API (a
/// node's): whoever runs the cluster may all, by certificate; `judge` decides about others.
void serve_pages(const std::vector<page_entry>& pages, http::request what,
                 const http::responder& to, const page_judge& judge);

front_actor spawn_front(const kernel::place& at, front_dependencies with);

/// The user that a verified certificate speaks for, or system:anonymous.
api::user user_of(const http::peer& from);

} // namespace troupe::front

// GET /troupe/actors and POST /troupe/debug/VERB on a master (docs/debugger.md): asks the debuggers
// of the processes that are meant. Whoever gets here is authorized.
#pragma once

#include "actors/api/http/server.hpp"
#include "actors/debug/agent.hpp"
#include "actors/kernel/links/names.hpp"
#include "actors/storage/peer.hpp"

namespace troupe::debug {

struct requested {
  using local_only = void;
  std::shared_ptr<const http::request> what;
  http::responder to;
};
using gateway_actor = caf::typed_actor<proto::tell<requested>>;

struct gateway_dependencies {
  kernel::links* links = nullptr; // outlives the actor
  storage::peer_actor replica;
  who_leads leadership;
  kernel::master_test is_master{};
};

/// For the root of a master.
kernel::child gateway_child(const gateway_dependencies& with,
                            const kernel::stable<gateway_actor>& as);

} // namespace troupe::debug

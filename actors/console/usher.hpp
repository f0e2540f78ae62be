// Lets people into the console (docs/adr/0017). Failures are a Status.
//
//   POST   /troupe/console/code     by a client certificate  -> {"code", "expires"}
//   POST   /troupe/console/session  the code as the body     -> {"token", "expires"}; 401 the
//   second time DELETE /troupe/console/session  by the session's token: ends it
#pragma once

#include "actors/api/auth/tokens.hpp"
#include "actors/api/front/front.hpp"

namespace troupe::console {

struct wants_code {
  using local_only = void;
  std::shared_ptr<const http::request> what;
  http::responder to;
};
struct wants_session {
  using local_only = void;
  std::shared_ptr<const http::request> what;
  http::responder to;
};
using usher_actor = caf::typed_actor<proto::tell<wants_code>, proto::tell<wants_session>>;

struct usher_dependencies {
  client::api_actor api;
  authn::token_authority_ptr keys;
};

/// Keeps nothing: codes and sessions are in the store, and good on every master.
usher_actor spawn_usher(const kernel::place& at, usher_dependencies with);

/// The paths above, and the files at /console.
std::vector<front::page_entry> pages(const usher_actor& usher);

} // namespace troupe::console

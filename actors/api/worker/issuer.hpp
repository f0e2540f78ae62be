// Fetches the keys of an OpenID Connect issuer: by discovery, when somebody shows a token whose key
// is not known, seldom enough for whoever shows random ones, and from then on every minute.
#pragma once

#include "actors/api/auth/oidc.hpp"
#include "actors/kernel/place.hpp"
#include "actors/kernel/protocol.hpp"

#include <caf/typed_actor.hpp>

#include <functional>
#include <memory>
#include <string>

namespace troupe::api_worker {

/// Somebody needs keys that are not on the board. Answered when they were fetched, or were not for
/// a reason that waiting does not mend.
struct fetch_keys {
  using local_only = void;
};
struct keys_fetched {
  using local_only = void;
};
struct heard { // the actor's own
  using local_only = void;
  std::function<void()> then;
};
using issuer_actor = caf::typed_actor<proto::ask<fetch_keys, keys_fetched>, proto::tell<heard>>;

/// GET of an https URL: calls `then` once, from any thread, with the body of a 200.
using https_get =
  std::function<void(const std::string& url, std::function<void(result<std::string>)> then)>;

struct issuer_dependencies {
  std::string issuer;
  https_get get;
  std::shared_ptr<authn::oidc_keys_board> board;
};
issuer_actor spawn_issuer(const kernel::place& at, issuer_dependencies with);

inline constexpr duration between_fetches = 10s;

/// What an API worker needs for tokens of an issuer.
struct oidc {
  authn::oidc_issuer rules;
  std::shared_ptr<const authn::oidc_keys_board> keys;
  issuer_actor fetcher;
};

} // namespace troupe::api_worker

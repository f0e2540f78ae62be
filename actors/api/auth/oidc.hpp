// Tokens of an OpenID Connect issuer: whether one is good, and whom it makes of its bearer. Pure;
// the issuer's keys come from somebody who fetches them (actors/api/server/issuer).
#pragma once

#include "config/api/request.hpp"
#include "config/base/board.hpp"
#include "config/base/clock.hpp"
#include "config/pki/jwt.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe::authn {

/// Kubernetes' settings of the same names.
struct oidc_issuer {
  std::string issuer; // https://...
  std::string client; // a token's audience must name it
  std::string user_claim = "sub";
  std::string user_prefix; // empty: ISSUER# but for emails; "-": none
  std::string groups_claim;
  std::string groups_prefix;
  std::map<std::string, std::string> required;
  std::vector<std::string> algorithms = {"RS256"};
};

using oidc_keys = std::vector<pki::named_key>;
using oidc_keys_board = board<std::shared_ptr<const oidc_keys>>;

struct oidc_user {
  api::user who;
  instant until{};
};

/// Whether the token says that it is of this issuer.
bool is_of(const oidc_issuer& by, std::string_view token);

/// Fails with unauthorized; with unavailable when none of `keys` verifies it: there may be newer
/// ones.
result<oidc_user> check(const oidc_issuer& by, std::string_view token, const oidc_keys& keys,
                        instant now);

} // namespace troupe::authn

#include "actors/api/worker/access.hpp"

#include "actors/api/worker/follow.hpp"
#include "actors/api/worker/state.hpp"
#include "config/pki/algorithm.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace troupe::api_worker {
namespace {

failure unauthorized() { return {.reason = reason::unauthorized, .message = "Unauthorized"}; }

api::response document(std::string text, std::string type) {
  api::response out;
  out.content_type = std::move(type);
  out.body = share(std::move(text));
  return out;
}

/// The reasons of a refusal stay here.
result<authenticated> by_token(api_state& s, const std::string& token, instant now,
                               const store::view& view) {
  authn::judge by{.own = s.with.tokens.get(),
                  .reader = &s.token_reader,
                  .issuer = issuer_of(s.with),
                  .now = now,
                  .view = view};
  auto user = by.whose(token);
  if (user)
    return authenticated{std::move(user->who), user->until};
  return user.error().reason == reason::unavailable ? user.error() : unauthorized();
}

} // namespace

std::optional<authn::known_issuer> issuer_of(const dependencies& with) {
  if (!with.issuer)
    return std::nullopt;
  return authn::known_issuer{with.issuer->rules, with.issuer->keys->get()};
}

result<authenticated> authenticate(api_state& s, const api::user& connected,
                                   const api::credentials& shown, instant now,
                                   const store::view& view) {
  authenticated real{connected, shown.until};
  if (real.until && *real.until <= now)
    return unauthorized(); // the connection has outlived its certificate
  if (!shown.token.empty()) {
    OR_RETURN(real, by_token(s, shown.token, now, view));
  }
  if (!shown.as)
    return real;
  if (authz::is_anonymous(real.who))
    return unauthorized();
  OR_RETURN(auto other, authz::impersonate(real.who, *shown.as, view, *s.roles));
  return authenticated{std::move(other), real.until, std::move(real.who)};
}

void follow_policy(pointer self) {
  auto roles = self->state.roles;
  follow(self, std::make_shared<follower>(
                 follower{.prefix = std::string{authz::policy_prefix},
                          .sync = [roles](const store::view& v) { roles->sync(v); },
                          .take = [roles](const store::change& c) { roles->take(c); }}));
}

std::optional<api::response> identity_document(const authn::token_authority_ptr& tokens,
                                               std::string_view path) {
  path = path.substr(0, path.find('?'));
  if (!tokens)
    return std::nullopt;
  if (path == "/openid/v1/jwks")
    return document(pki::key_set(tokens->verifies), "application/jwk-set+json");
  if (path != "/.well-known/openid-configuration")
    return std::nullopt;
  std::set<std::string> algorithms;
  for (const auto& one : tokens->verifies)
    if (const auto* by = pki::algorithm_of(one))
      algorithms.emplace(by->name);
  nlohmann::json about{{"issuer", tokens->issuer},
                       {"jwks_uri", tokens->key_set_address},
                       {"response_types_supported", {"id_token"}},
                       {"subject_types_supported", {"public"}},
                       {"id_token_signing_alg_values_supported", algorithms}};
  return document(about.dump(), "application/json");
}

} // namespace troupe::api_worker

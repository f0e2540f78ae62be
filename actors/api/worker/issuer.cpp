#include "actors/api/worker/issuer.hpp"

#include "actors/kernel/actor.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <vector>

namespace troupe::api_worker {
namespace {

constexpr duration refresh_every = 1min; // so long a withdrawn key goes on working
constexpr duration trusted_for = 24h;    // keys that the issuer has not confirmed since are dropped

struct issuer_state {
  issuer_state() = default;
  std::shared_ptr<const issuer_dependencies> with;
  std::optional<instant> began; // the last fetch
  instant confirmed{};          // the last fetch that worked
  bool under_way = false;
  std::vector<kernel::promise<keys_fetched>> waiting;
};
using issuer_pointer = kernel::self_ptr<issuer_actor, issuer_state>;

void finish_fetch(issuer_pointer self, const result<authn::oidc_keys>& keys) {
  auto& s = self->state;
  s.under_way = false;
  if (keys) {
    s.confirmed = self->now();
    s.with->board->set(std::make_shared<const authn::oidc_keys>(*keys));
  } else {
    std::cerr << "fetch the keys of " << s.with->issuer << ": " << keys.error().message
              << std::endl;
    if (self->now() >= s.confirmed + trusted_for)
      s.with->board->set(nullptr);
  }
  for (auto& p : std::exchange(s.waiting, {}))
    p.answer(keys_fetched{});
}

/// Has `then` run in the actor with what the URL holds.
void get(issuer_pointer self, const std::string& url,
         std::function<void(issuer_pointer, const result<std::string>&)> then) {
  auto me = caf::actor_cast<issuer_actor>(self);
  self->state.with->get(url, [self, me, then = std::move(then)](result<std::string> body) {
    kernel::tell(me, heard{[self, then, body = std::move(body)] { then(self, body); }});
  });
}

/// Where the keys are: jwks_uri of the issuer's own description.
result<std::string> keys_at(const std::string& issuer, const std::string& body) {
  auto about = nlohmann::json::parse(body, nullptr, false);
  if (!about.is_object() || about["issuer"] != issuer)
    return failure{.message = "its description is of another issuer"};
  auto url = about["jwks_uri"].is_string() ? about["jwks_uri"].get<std::string>() : std::string{};
  if (!url.starts_with("https://"))
    return failure{.message = "its description names no https jwks_uri"};
  return url;
}

void fetch(issuer_pointer self) {
  auto& s = self->state;
  s.under_way = true;
  s.began = self->now();
  auto base = s.with->issuer;
  while (base.ends_with('/'))
    base.pop_back();
  get(self, base + "/.well-known/openid-configuration",
      [](issuer_pointer me, const result<std::string>& body) {
        auto url =
          body ? keys_at(me->state.with->issuer, *body) : result<std::string>{body.error()};
        if (!url)
          return finish_fetch(me, url.error());
        get(me, *url, [](issuer_pointer there, const result<std::string>& set) {
          finish_fetch(there,
                       set ? pki::read_key_set(*set) : result<authn::oidc_keys>{set.error()});
        });
      });
}

/// Whether a fetch may begin now.
bool may_fetch(issuer_pointer self) {
  const auto& s = self->state;
  return !s.under_way && (!s.began || self->now() >= *s.began + between_fetches);
}

/// No token tells that its key was withdrawn, so keys that are in use are fetched again and again.
void refresh(issuer_pointer self) {
  if (self->state.with->board->get() && may_fetch(self))
    fetch(self);
  self->after(refresh_every, heard{[self] { refresh(self); }});
}

} // namespace

issuer_actor spawn_issuer(const kernel::place& at, issuer_dependencies with) {
  return kernel::spawn<issuer_actor, issuer_state>(
    at,
    [](issuer_pointer self, issuer_dependencies d) -> issuer_actor::behavior_type {
      self->state.with = std::make_shared<const issuer_dependencies>(std::move(d));
      self->state.confirmed = self->now();
      refresh(self);
      return {
        [self](const fetch_keys&) -> kernel::reply<keys_fetched> {
          auto& s = self->state;
          if (!s.under_way && !may_fetch(self))
            return keys_fetched{}; // what is on the board must do
          auto to = self->promise<keys_fetched>();
          s.waiting.push_back(to);
          if (!s.under_way)
            fetch(self);
          return to;
        },
        [](const heard& m) { m.then(); },
      };
    },
    std::move(with));
}

} // namespace troupe::api_worker

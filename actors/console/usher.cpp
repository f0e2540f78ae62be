#include "actors/console/usher.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/auth/session.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/console/files.hpp"
#include "actors/kernel/actor.hpp"

#include <nlohmann/json.hpp>

namespace troupe::console {
namespace {

using authn::pass;
using authn::pass_holder;
using authn::pass_use;

constexpr duration code_life = 10min;
constexpr duration session_life = 2h;
constexpr std::size_t calls_at_once = 64; // anybody may show a code
constexpr std::size_t random_size = 18;   // bytes

struct usher_state {
  usher_state() = default;
  usher_dependencies with;
  std::size_t calls = 0; // under way
};
using pointer = kernel::self_ptr<usher_actor, usher_state>;

std::string random_text() { return pki::base64url(pki::random_bytes(random_size)); }

void refuse(const http::responder& to, reason why, std::string message) {
  to.answer(http::failure_response({.reason = why, .message = std::move(message)}));
}

void answer(const http::responder& to, const nlohmann::json& with) {
  to.answer({.code = 200,
             .fields = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
             .body = share(with.dump() + "\n"),
             .source = {}});
}

api::request on_secret(api::verb verb, std::string name, std::string body = {}) {
  api::request out;
  out.verb = verb;
  out.version = "v1";
  out.resource = "secrets";
  out.ns = authn::pass_namespace;
  out.name = std::move(name);
  out.body = std::move(body);
  out.from = authz::internal_user("console");
  return out;
}

/// `then` gets the API's answer, empty if there is no such Secret; other failures go to the client.
void call(pointer self, api::request what, const http::responder& to,
          std::function<void(std::string_view)> then) {
  ++self->state.calls;
  auto named = !what.name.empty();
  self->ask(self->state.with.api, client::call{std::move(what)}, client::call_deadline)
    .then([self, to, named, then = std::move(then)](const result<client::called>& r) {
      --self->state.calls;
      if (!r)
        return to.answer(http::failure_response(r.error()));
      if (named && r->answer.code == 404)
        return then({});
      if (r->answer.code >= 300 || !r->answer.body)
        return to.answer(http::to_http(r->answer));
      then(*r->answer.body);
    });
}

void hand_out(pointer self, const pass& fresh, const pass_holder& holder,
              const http::responder& to) {
  auto secret = authn::secret_for(*self->state.with.keys, fresh, holder);
  if (!secret)
    return to.answer(http::failure_response(secret.error()));
  call(self, on_secret(api::verb::create, "", std::move(*secret)), to, [=](std::string_view) {
    answer(to, {{fresh.use == pass_use::code ? "code" : "token", fresh.text},
                {"expires", api::format_time(holder.until)}});
  });
}

/// A session made of a token would outlive what the token is bound to.
void give_code(pointer self, const http::request& what, const http::responder& to) {
  if (what.method != "POST")
    return refuse(to, reason::method_not_allowed, "a code is asked for with POST");
  auto shown = http::credentials_of(what);
  if (!what.from.who || !shown || shown->as)
    return refuse(to, reason::forbidden,
                  "codes are for the user of a client certificate: a token signs in by itself");
  auto ends = std::min(self->now() + session_life, what.from.until.value_or(instant::max()));
  hand_out(self, {pass_use::code, random_text()},
           {.who = front::user_of(what.from),
            .until = std::min(self->now() + code_life, ends),
            .session_ends = ends},
           to);
}

/// Of all who show the same code, on whichever masters, one deletes its Secret.
void redeem(pointer self, const pass& code, const http::responder& to) {
  auto name = authn::secret_name(code);
  call(self, on_secret(api::verb::get, name), to, [=](std::string_view secret) {
    auto found = authn::holder_of(*self->state.with.keys, code, secret, self->now());
    if (!found)
      return to.answer(http::failure_response(found.error()));
    found->until = found->session_ends;
    call(self, on_secret(api::verb::remove, name), to,
         [self, to, holder = *found](std::string_view deleted) {
           if (deleted.empty())
             return refuse(to, reason::unauthorized, "the code was used a moment ago");
           hand_out(self, {pass_use::session, std::string{authn::session_prefix} + random_text()},
                    holder, to);
         });
  });
}

void serve_session(pointer self, const http::request& what, const http::responder& to) {
  if (self->state.calls >= calls_at_once)
    return refuse(to, reason::too_many_requests, "too many are signing in: try again");
  if (what.method == "POST")
    return redeem(self, {pass_use::code, what.body}, to);
  if (what.method != "DELETE")
    return refuse(to, reason::method_not_allowed,
                  "a session begins with POST and ends with DELETE");
  auto shown = http::credentials_of(what);
  if (!shown || !shown->token.starts_with(authn::session_prefix))
    return refuse(to, reason::unauthorized, "end a session: show its token");
  call(self, on_secret(api::verb::remove, authn::secret_name({pass_use::session, shown->token})),
       to, [to](std::string_view) {
         answer(to, {{"ok", true}});
       });
}

template <class Wish> front::page passed_to(const usher_actor& usher) {
  return [usher](const http::request& what, const api::user&, const http::responder& to) {
    kernel::tell(usher, Wish{std::make_shared<const http::request>(what), to});
  };
}

} // namespace

usher_actor spawn_usher(const kernel::place& at, usher_dependencies with) {
  return kernel::spawn<usher_actor, usher_state>(
    at,
    [](pointer self, usher_dependencies d) -> usher_actor::behavior_type {
      self->state.with = std::move(d);
      return {[self](const wants_code& m) { give_code(self, *m.what, m.to); },
              [self](const wants_session& m) { serve_session(self, *m.what, m.to); }};
    },
    std::move(with));
}

std::vector<front::page_entry> pages(const usher_actor& usher) {
  auto files = [](const http::request& what, const api::user&, const http::responder& to) {
    to.answer(file_answer(built_files(), what, random_text()));
  };
  using front::page_audit;
  using front::page_rights;
  return {{"/troupe/console/code", page_rights::by_path, page_audit::recorded,
           passed_to<wants_code>(usher)},
          {"/troupe/console/session", page_rights::anybody, page_audit::recorded,
           passed_to<wants_session>(usher)},
          {"/console", page_rights::anybody, page_audit::none, files}};
}

} // namespace troupe::console

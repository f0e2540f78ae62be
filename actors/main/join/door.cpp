#include "actors/main/join/door.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/main/join/holder.hpp"
#include "actors/storage/replica.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace troupe::join {
namespace {

constexpr std::size_t at_once = 64;
constexpr std::size_t max_body = 64U << 10;
constexpr duration admit_within = 10s; // of a master: until the cluster counts it
constexpr duration again_after = 200ms;

/// One machine at the door.
struct visit {
  token shown;
  request asks;
  instant deadline{};
  http::responder to;
  bool looks = false; // then `asks` has only the role
};
using visit_ptr = std::shared_ptr<const visit>;

struct try_again { // the actor's own
  using local_only = void;
  visit_ptr who;
};
using inside_actor = door_actor::extend<proto::tell<try_again>>;

struct door_state {
  door_state() = default;
  door_dependencies with;
  std::size_t inside = 0; // visits under way
};
using pointer = kernel::self_ptr<inside_actor, door_state>;

void dismiss(pointer self, const visit& v, const failure& why) {
  --self->state.inside;
  v.to.answer(http::failure_response(why));
}

void answer_with(const http::responder& to, std::string json) {
  to.answer({.code = 200,
             .fields = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
             .body = share(std::move(json)),
             .source = {}});
}

answer about_cluster(const door_dependencies& with, role to) {
  return {.settings = to == role::master ? with.settings_of_masters : with.settings_of_nodes,
          .masters = with.masters()};
}

void hand_over(pointer self, const visit& v) {
  auto& with = self->state.with;
  auto cert = certify(with.secrets->ca, v.asks, self->now(), with.life);
  if (!cert)
    return dismiss(self, v, cert.error());
  bool master = v.asks.role == role::master;
  auto out = about_cluster(with, v.asks.role);
  out.certificate = cert->to_pem();
  out.ca = with.secrets->ca.cert().to_pem();
  if (master) {
    // Named among the masters it would think that it founds the cluster.
    std::erase_if(out.masters, [&](const auto& m) { return storage::name_of(m) == v.asks.name; });
    out.secrets = to_files(*with.secrets);
    std::cerr << "the master " << v.asks.name << " at " << v.asks.address
              << " joins with the token " << v.shown.id << " and gets the cluster's keys"
              << std::endl;
  }
  --self->state.inside;
  answer_with(v.to, encode(out));
}

/// The cluster takes one at a time: while another comes in, it is asked again.
void admit_master(pointer self, const visit_ptr& v) {
  auto host =
    v->asks.address.find(':') == std::string::npos ? v->asks.address : "[" + v->asks.address + "]";
  storage::ask_to_join asks{storage::member_of(v->asks.name, v->asks.number),
                            v->asks.name + "=" + host + ":" + std::to_string(v->asks.link_port)};
  self->ask(self->state.with.replica, asks, admit_within)
    .then([self, v](result<storage::join_answered> r) {
      if (r && r->accepted)
        return hand_over(self, *v);
      if (self->now() + again_after < v->deadline)
        return self->after(again_after, try_again{v});
      dismiss(self, *v,
              {.reason = reason::unavailable,
               .message = "take in the master " + v->asks.name + ": "
                          + (r ? "the masters are being changed, or no majority of them is there"
                               : r.error().message),
               .causes = {},
               .retry_after_seconds = 1});
    });
}

void let_in(pointer self, const visit_ptr& v) {
  if (v->asks.role == role::master)
    return admit_master(self, v);
  hand_over(self, *v);
}

failure too_old(const visit& v, const std::string& who) {
  return {.reason = reason::already_exists,
          .message = "join as " + v.asks.name + ": " + who
                     + " runs an earlier version, which cannot tell a master from a node of the "
                       "same name; upgrade it first"};
}

/// A master that does not answer is given the benefit of the doubt.
void check_versions(pointer self, const visit_ptr& v, std::vector<std::string> masters) {
  if (masters.empty())
    return let_in(self, v);
  const auto name = storage::name_of(masters.back());
  masters.pop_back();
  self->ask(self->state.with.namesakes_of(name), program::get_masters{}, 1s)
    .then([self, v, name, masters](const result<program::masters_are>& r) {
      if (!r && r.error().reason == reason::not_found)
        return dismiss(self, *v, too_old(*v, "the master " + name));
      check_versions(self, v, masters);
    });
}

void check_among(pointer self, const visit_ptr& v, const result<client::called>& listed) {
  if (!listed || listed->answer.code != 200 || !listed->answer.body)
    return dismiss(self, *v,
                   {.reason = reason::unavailable,
                    .message = "the Nodes cannot be listed now",
                    .retry_after_seconds = 1});
  const auto& with = self->state.with;
  const auto nodes = read_nodes(*listed->answer.body);
  const auto masters = with.masters();
  if (auto good = check_place(v->asks, shows_former_key(v->asks, with.secrets->ca.cert()), nodes,
                              with.known(), masters);
      !good)
    return dismiss(self, *v, good.error());
  if (!meets_namesakes(v->asks, nodes, masters))
    return let_in(self, v);
  if (!v->asks.knows_namesakes)
    return dismiss(self, *v, too_old(*v, "this machine"));
  check_versions(self, v, masters);
}

void check_visit(pointer self, const visit_ptr& v, const result<client::called>& found) {
  if (!found)
    return dismiss(self, *v, found.error());
  const auto& said = found->answer;
  auto secret = said.code == 200 && said.body ? nlohmann::json::parse(*said.body, nullptr, false)
                                              : nlohmann::json{};
  if (said.code >= 500 || said.code == 429)
    return dismiss(self, *v,
                   {.reason = reason_of(said.code),
                    .message = "look the token up: HTTP code " + std::to_string(said.code),
                    .causes = {},
                    .retry_after_seconds = 1});
  if (!secret.is_object())
    secret = nlohmann::json::object();
  if (auto good = check(v->shown, secret, v->asks.role, self->now()); !good)
    return dismiss(self, *v, good.error());
  if (v->looks) {
    --self->state.inside;
    return answer_with(v->to, encode(about_cluster(self->state.with, v->asks.role)));
  }
  if (auto good = check_reservation(secret, v->asks.name); !good)
    return dismiss(self, *v, good.error());
  if (auto good = check_name(v->asks, self->state.with.known()); !good)
    return dismiss(self, *v, good.error());
  if (auto good = certify(self->state.with.secrets->ca, v->asks, self->now()); !good)
    return dismiss(self, *v, good.error()); // before anything is changed
  api::request r;
  r.verb = api::verb::list;
  r.version = "v1";
  r.resource = "nodes";
  r.from = authz::internal_user("door");
  self->ask(self->state.with.api, client::call{std::move(r)}, client::call_deadline)
    .then([self, v](const result<client::called>& listed) { check_among(self, v, listed); });
}

/// What can be said without looking anything up.
result<visit> visit_of(const http::request& what, const http::responder& to, instant now) {
  const bool looks =
    what.method == "GET" && what.target.starts_with(std::string{path}.append(look_query));
  if (what.method != "POST" && !looks)
    return failure{.reason = reason::method_not_allowed,
                   .message = "the server does not allow this method on the requested resource"};
  constexpr std::string_view scheme = "Bearer ";
  auto shown = what.fields.get("Authorization");
  auto t = shown.starts_with(scheme) ? parse_token(shown.substr(scheme.size()))
                                     : result<token>{failure{.reason = reason::unauthorized}};
  if (!t)
    return failure{.reason = reason::unauthorized,
                   .message = "Unauthorized: show a bootstrap token"};
  if (looks)
    return visit{std::move(*t),
                 {.role = what.target.ends_with(text_of(role::master)) ? role::master : role::node},
                 now,
                 to,
                 true};
  if (what.body.size() > max_body)
    return failure{.reason = reason::too_large,
                   .message = "read the request to join: it is too large"};
  OR_RETURN(auto asks, read_request(what.body));
  return visit{std::move(*t), std::move(asks), now + admit_within, to};
}

bool is_linked_user(const door_dependencies& with, const std::string& user) {
  return std::ranges::any_of(with.known(), [&](const known_member& k) {
    return k.linked && subject_of({.role = k.role, .name = k.name}).who.name == user;
  });
}

void knock(pointer self, const knocked& m) {
  auto& s = self->state;
  if (m.what->method == "GET" && m.what->target == std::string{path} + linked_query)
    return answer_with(m.to, is_linked_user(s.with, m.user) ? "true" : "false");
  if (s.inside >= at_once)
    return m.to.answer(http::failure_response({.reason = reason::too_many_requests,
                                               .message = "too many machines are joining",
                                               .causes = {},
                                               .retry_after_seconds = 1}));
  auto read = visit_of(*m.what, m.to, self->now());
  if (!read)
    return m.to.answer(http::failure_response(read.error()));
  ++s.inside;
  auto v = std::make_shared<const visit>(std::move(*read));
  api::request r;
  r.verb = api::verb::get;
  r.version = "v1";
  r.resource = "secrets";
  r.ns = "kube-system";
  r.name = v->shown.secret_name();
  r.from = authz::internal_user("door");
  self->ask(s.with.api, client::call{std::move(r)}, client::call_deadline)
    .then([self, v](result<client::called> found) { check_visit(self, v, found); });
}

} // namespace

door_actor spawn_door(const kernel::place& at, door_dependencies with) {
  return kernel::spawn<inside_actor, door_state>(
    at,
    [](pointer self, door_dependencies d) -> inside_actor::behavior_type {
      self->state.with = std::move(d);
      return {[self](const knocked& m) { knock(self, m); },
              [self](const try_again& m) { admit_master(self, m.who); }};
    },
    std::move(with));
}

} // namespace troupe::join

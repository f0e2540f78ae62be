#include "actors/api/aggregation/aggregator.hpp"

#include "actors/api/aggregation/condition.hpp"
#include "actors/api/aggregation/described.hpp"
#include "actors/api/aggregation/merge.hpp"
#include "actors/api/pipeline/keys.hpp"
#include "actors/api/rules/checks.hpp"
#include "actors/kernel/actor.hpp"
#include "config/base/contained.hpp"
#include "config/schema/checked.hpp"

namespace troupe::aggregation {
namespace {

constexpr duration look_every = 1s;   // at endpoints, and at servers that did not answer
constexpr duration probe_every = 10s; // servers that did
constexpr duration describe_every = 60s;
constexpr duration probe_within = 5s;
constexpr duration again_after = 200ms;

/// One endpoint, and how it answered last.
struct endpoint {
  outbound::route at;
  std::optional<result<std::string>> resources{}; // nothing: it has not yet
  std::optional<bool> has_openapi{};
  shared_bytes described{}; // its part of OpenAPI v2
  std::string tag{};        // the ETag of the whole
  instant describe_at{};
  instant due{}; // of the next probe; max: one is under way
};
using endpoint_ptr = std::shared_ptr<endpoint>;

struct service {
  std::vector<endpoint_ptr> endpoints;
  group_version_ptr listed; // null: it is local
  revision settled{};       // of a local one whose status says so, or of one that threw
};

struct aggregator_state {
  aggregator_state() = default;
  aggregator_dependencies with;
  std::map<std::string, service> all; // by key
};
using pointer = kernel::self_ptr<aggregator_actor, aggregator_state>;

std::string services_prefix() {
  return pipeline::prefix_of("apiregistration.k8s.io", "apiservices");
}

void look(pointer self);

void get(pointer self, const outbound::route& at, const std::string& target,
         const http::client::done& then, const std::string& unless_tag = {}) {
  const auto& with = self->state.with;
  auto what = read_for({"system:kube-aggregator", {"system:masters"}, {}}, target, with.proxies);
  auto back = [me = caf::actor_cast<aggregator_actor>(self), self, target,
               then](const result<http::response>& r) {
    kernel::tell(me, carry_on{[self, target, then, r] {
                   digested("an aggregated API's answer to " + target, [&] { then(r); });
                   look(self);
                 }});
  };
  if (!what)
    return back(what.error());
  if (!unless_tag.empty())
    what->fields.add("If-None-Match", unless_tag);
  with.clients->send(at, std::move(*what), probe_within, back);
}

result<std::string> resources_in(const result<http::response>& r) {
  if (!r)
    return r.error();
  if (r->code != 200)
    return failure{.message = "bad status " + std::to_string(r->code)};
  return checked_resources(*r->body);
}

void describe(pointer self, const endpoint_ptr& e, const group_version& of) {
  auto take = [self, e, of](const result<http::response>& r) {
    if (r ? r->code < 500 : r.error().reason == reason::too_large)
      e->describe_at = self->now() + describe_every;
    if (!r || r->code != 200)
      return;
    e->tag = r->fields.get("ETag");
    if (auto part = described_part(*r->body, of.group, of.version); part && *part != *e->described)
      e->described = share(std::move(*part));
  };
  get(self, e->at, "/openapi/v2", take, e->tag);
}

void probe(pointer self, const endpoint_ptr& e, const group_version& of) {
  e->due = instant::max();
  auto path = "/apis/" + of.group + "/" + of.version;
  get(self, e->at, path, [self, e, of, path](const result<http::response>& r) {
    auto found = resources_in(r);
    e->due = self->now() + (found ? probe_every : look_every);
    if (found && !e->has_openapi)
      get(self, e->at, "/openapi/v3" + path, [e](const result<http::response>& described) {
        if (described || described.error().reason == reason::too_large)
          e->has_openapi = !described || described->code == 200;
      });
    if (found && e->describe_at <= self->now())
      describe(self, e, of);
    e->resources = std::move(found);
  });
}

/// What is known of those that stay is kept.
void set_endpoints(service& of, std::vector<outbound::route> routes) {
  auto before = std::exchange(of.endpoints, {});
  for (auto& at : routes) {
    at.as_proxy = true;
    auto known = std::ranges::find_if(before, [&](const auto& e) { return e->at == at; });
    of.endpoints.push_back(known == before.end() ? std::make_shared<endpoint>(endpoint{at})
                                                 : *known);
  }
}

/// Fills in what the endpoints said. One that answers is enough.
availability sum_up(const service& of, group_version& into) {
  availability out{.message = "its server has not answered yet"};
  for (const auto& e : of.endpoints) {
    const auto& said = e->resources;
    if (said && *said) {
      into.routes.push_back(e->at);
      into.resources = **said;
      into.has_openapi = into.has_openapi || e->has_openapi == true;
      into.described = into.described ? into.described : e->described;
      out = {true, "Passed", "all checks passed"};
    } else if (said && !out.holds) {
      out = {false, "FailedDiscoveryCheck",
             "failing or missing response from " + e->at.host + ": " + said->error().message};
    }
  }
  return out;
}

availability follow_remote(pointer self, service& one, const nlohmann::json& spec,
                           const store::view& view) {
  group_version now{.group = rules::text_of(spec, "group"),
                    .version = rules::text_of(spec, "version"),
                    .resources = {},
                    .group_priority = rules::number_of(spec, "groupPriorityMinimum").value_or(0),
                    .version_priority = rules::number_of(spec, "versionPriority").value_or(0)};
  auto routes = outbound::locate(spec, view);
  set_endpoints(one, routes.value_or({}));
  for (const auto& e : one.endpoints)
    if (e->due <= self->now())
      probe(self, e, now);
  auto out = routes ? sum_up(one, now) : without_route(routes.error());
  now.trouble = out.message;
  auto facts = [](const group_version& g) {
    return std::tie(g.resources, g.routes, g.trouble, g.group_priority, g.version_priority,
                    g.has_openapi, g.described);
  };
  if (!one.listed || facts(*one.listed) != facts(now))
    one.listed = std::make_shared<const group_version>(std::move(now));
  return out;
}

/// Masters may disagree; the leader's opinion is written. What fails is due again at the next look.
void write_if_leading(pointer self, const api::request& what) {
  self->ask(self->state.with.replica, storage::get_leadership{}, client::call_deadline)
    .then([self, what](const result<storage::leadership>& l) {
      if (l && l->here)
        self->ask(self->state.with.api, client::call{what}, client::call_deadline)
          .then([](const result<client::called>&) {});
    });
}

void look_at_service(pointer self, const store::record& record, service& one,
                     const store::view& view) {
  const auto object = schema::checked_tree(record.value);
  availability now{true, "Local", "Local APIServices are always available"};
  if (const auto& spec = rules::member(object, "spec"); is_remote(spec))
    now = follow_remote(self, one, spec, view);
  else
    one = {};
  auto write = status_write(record, now, self->now());
  if (write)
    write_if_leading(self, *write);
  one.settled = write || one.listed ? revision{} : record.modified;
}

void look_at(pointer self, const store::view& view) {
  auto before = std::exchange(self->state.all, {});
  std::vector<group_version_ptr> remote;
  view.scan({.prefix = services_prefix(), .from = {}, .limit = 0}, [&](const auto& record) {
    const std::string key{record->key};
    auto& one = self->state.all[key] = std::move(before[key]);
    if (one.settled != record->modified
        && !digested(key, [&] { look_at_service(self, *record, one, view); }))
      one = {.endpoints = {}, .listed = nullptr, .settled = record->modified};
    if (one.listed)
      remote.push_back(one.listed);
    return true;
  });
  self->state.with.known->set(std::move(remote));
}

void look_then(pointer self, const std::function<void()>& then) {
  const storage::get_view any{.how = storage::get_view::freshness::any, .at = {}};
  self->ask(self->state.with.replica, any, client::call_deadline)
    .then([self, then](const result<storage::viewed>& v) {
      if (v)
        look_at(self, *v->of);
      then();
    });
}

void look(pointer self) {
  look_then(self, [] {});
}

void subscribe(pointer self, duration after);

/// Looks, and waits for a change or for the next look.
void go_round(pointer self, std::uint64_t subscription) {
  look_then(self, [self, subscription] {
    auto rests = [](const auto& one) { return one.second.settled != revision{}; };
    auto wait = std::ranges::all_of(self->state.all, rests) ? client::heartbeat : look_every;
    self
      ->ask(self->state.with.hub, storage::next_changes{subscription, wait},
            wait + client::call_deadline)
      .then([self, subscription](const result<storage::changes>& news) {
        news ? go_round(self, subscription) : subscribe(self, again_after);
      });
  });
}

void subscribe(pointer self, duration after) {
  auto ask = [self] {
    self
      ->ask(self->state.with.hub, storage::follow{services_prefix(), false, std::nullopt},
            client::call_deadline)
      .then([self](const result<storage::followed>& f) {
        f ? go_round(self, f->subscription) : subscribe(self, again_after);
      });
  };
  self->after(after, carry_on{ask});
}

} // namespace

aggregator_actor spawn_aggregator(const kernel::place& at, aggregator_dependencies with) {
  return kernel::spawn<aggregator_actor, aggregator_state>(
    at,
    [](pointer self, aggregator_dependencies d) -> aggregator_actor::behavior_type {
      self->state.with = std::move(d);
      subscribe(self, 1ms);
      return {[](const carry_on& m) { m.with(); }};
    },
    std::move(with));
}

} // namespace troupe::aggregation

#include "actors/api/worker/worker.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/worker/access.hpp"
#include "actors/api/worker/fair.hpp"
#include "actors/api/worker/state.hpp"
#include "actors/api/worker/streams.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/urgency.hpp"

#include <nlohmann/json.hpp>

namespace troupe::api_worker {
namespace {

constexpr duration tidy_every = 10s;

/// What comes over a link speaks as its peer and carries no fence. A node may ask to be taken for
/// one of its hollow nodes; RBAC decides that like any impersonation (docs/adr/0031).
void stamp(pointer self, api::request& r) {
  auto peer = kernel::current_peer(*self);
  if (!peer)
    return;
  r.fence.reset();
  r.shown = {};
  if (peer->role == kernel::role::node
      && r.from.name.starts_with("system:node:" + peer->name + "-"))
    r.shown.as = api::user{.name = r.from.name, .groups = {"system:nodes"}, .uid = {}};
  r.from = peer->role == kernel::role::node
             ? api::user{.name = "system:node:" + peer->name,
                         .groups = {"system:nodes", "system:authenticated"},
                         .uid = {}}
             : authz::internal_user("master:" + peer->name);
}

/// How long a call may take. Over a link nobody waits for longer than call_deadline.
duration budget_of(const api::request& r, bool remote) {
  constexpr duration usual = client::call_deadline - 1s;
  if (r.options.timeout == 0s)
    return usual;
  return remote ? std::min<duration>(r.options.timeout, usual) : r.options.timeout;
}

/// Who waits for a call. A dropped promise says that nothing was done; but a write whose worker
/// dies may be with the store already, and must not be sent to the next master as if it were new.
struct caller {
  caller(kernel::promise<client::called> waits, api::verb verb)
      : to(std::move(waits))
      , writes(verb != api::verb::get && verb != api::verb::list && verb != api::verb::document) {}
  caller(const caller&) = delete;
  caller& operator=(const caller&) = delete;
  ~caller() {
    if (writes && to.open())
      to.answer(failure{.reason = reason::timeout,
                        .message = "the API's worker ended while the write was under way"});
  }
  kernel::promise<client::called> to;
  bool writes;
};

/// The failure that a Status tells.
failure failure_of(const api::response& r) {
  auto told = nlohmann::json::parse(r.body ? *r.body : std::string{}, nullptr, false);
  if (!told.is_object())
    return {.reason = reason_of(r.code), .message = "refused"};
  failure out{.reason = reason_of(r.code, told.value("reason", "")),
              .message = told.value("message", "refused")};
  auto details = told.value("details", nlohmann::json::object());
  for (const auto& c : details.value("causes", nlohmann::json::array()))
    out.causes.push_back({c.value("field", ""), c.value("reason", ""), c.value("message", "")});
  out.retry_after_seconds = details.value("retryAfterSeconds", 0U);
  return out;
}

worker_actor::behavior_type worker(pointer self, const dependencies& with) {
  self->state = api_state{with, self->process().random(self->path())};
  self->after(tidy_every, tidy_streams{});
  follow_policy(self);
  follow_flows(self);
  return {
    [self](const client::call& m) -> kernel::reply<client::called> {
      auto to = self->promise<client::called>();
      auto what = m.what;
      stamp(self, what);
      bool remote = kernel::current_peer(*self).has_value();
      auto budget = budget_of(what, remote);
      auto who = std::make_shared<caller>(to, what.verb);
      auto watch = what.verb == api::verb::watch ? std::make_shared<api::request>(what) : nullptr;
      run_request(self, std::move(what), budget, [who, watch, remote](settled s) {
        if (auto* answer = std::get_if<api::response>(&s)) {
          if (remote && answer->rest) // a link carries values only
            answer->body = api::whole_body(*answer);
          return who->to.answer(client::called{std::move(*answer)});
        }
        who->to.answer(client::called{api::status_of(
          {.reason = reason::bad_request, .message = "a watch was asked for as a call"}, *watch)});
      });
      return to;
    },
    [self](const client::open_watch& m) -> kernel::reply<client::watch_opened> {
      auto to = self->promise<client::watch_opened>();
      auto what = m.what;
      stamp(self, what);
      run_request(self, std::move(what), client::call_deadline - 1s, [self, to](settled s) mutable {
        if (auto* answer = std::get_if<api::response>(&s))
          return to.answer(failure_of(*answer));
        open_stream(self, std::move(std::get<opened>(s)), to);
      });
      return to;
    },
    [self](const client::next_events& m) -> kernel::reply<client::events> {
      auto to = self->promise<client::events>();
      pull_stream(self, m.stream, to);
      return to;
    },
    [self](const client::close_watch& m) { close_stream(self, m.stream); },
    [](const resume& m) { m.what(); },
    [self](const tidy_streams&) {
      tidy_all_streams(self);
      self->after(tidy_every, tidy_streams{});
    },
  };
}

} // namespace

client::api_actor spawn_api(const kernel::place& at, dependencies with) {
  if (!with.kinds)
    with.kinds = std::make_shared<pipeline::served_kinds>(with.catalog);
  const auto first = with.for_leases;
  auto it = kernel::spawn<worker_actor, api_state>(at.with_mailbox(65'536), worker, std::move(with));
  return first ? kernel::put_first(it) : it;
}

} // namespace troupe::api_worker

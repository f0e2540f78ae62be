#include "actors/api/worker/job.hpp"

#include "actors/api/aggregation/forward.hpp"
#include "actors/api/worker/access.hpp"
#include "actors/api/worker/core.hpp"
#include "actors/api/worker/fair.hpp"
#include "actors/api/worker/held.hpp"
#include "actors/api/worker/outside.hpp"
#include "actors/api/worker/state.hpp"
#include "actors/kernel/trace/remark.hpp"
#include "actors/kernel/urgency.hpp"
#include "config/base/contained.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace troupe::api_worker {

struct identified {}; // in the trace; one message may bring the view for many users' requests

namespace {

constexpr duration storage_patience = client::call_deadline - 1s;
constexpr duration at_hand = 1s;       // for whatever state this master has
constexpr std::size_t most_parts = 16; // of one request at once

/// What judging a request came to, for the metrics.
struct judgement {
  bool recognized = false;
  duration took{}; // to recognize who asks
};

/// What makes the pipeline ask its webhooks the same again (docs/adr/0023).
struct first_run {
  instant now;
  random_source random;
};

struct job {
  request_core core;
  std::function<void(settled)> then;
  instant deadline{};
  api::user connected; // who the connection is; the request is from whom its credentials make of it
  std::optional<instant> until{}; // of the credential
  judgement judged{};
  place at{};                    // among those that are served
  std::function<void()> go{};    // gives the place back; null: it never had one
  std::function<void()> leave{}; // gives the turn at a contended key to the next; null: has none
  bool part = false;             // of a request that was allowed and has a place
  pipeline::outcalls calls{};
  std::optional<first_run> first{}; // nothing: it has called nobody
  cause_id call = kernel::trace::current_cause(); // the message that brought it
};
using job_ptr = std::shared_ptr<job>;

/// What an order comes to when that is known at once; nothing: the job is told later, or over.
using at_once = std::optional<event_t>;

void tell(pointer self, const job_ptr& j, event_t what);

void settle(const job_ptr& j, settled s) {
  if (auto leave = std::exchange(j->leave, nullptr))
    leave();
  if (auto go = std::exchange(j->go, nullptr))
    go();
  if (auto* answer = std::get_if<api::response>(&s))
    answer->flow = j->at.mark;
  auto then = std::exchange(j->then, nullptr);
  then(std::move(s));
}

duration left(pointer self, const job_ptr& j) {
  return std::clamp<duration>(j->deadline - self->now(), 1ms, storage_patience);
}

/// What waits for other requests goes on in its own chain, not in that of whoever wakes it.
template <class F> auto in_this_chain(F then) {
  return [cause = kernel::trace::current_cause(), then = std::move(then)](const auto&... with) {
    const kernel::trace::scope as{cause};
    then(with...);
  };
}

// -- views ----------------------------------------------------------------------------------------

void ask_for_all(pointer self) {
  auto& s = self->state;
  s.viewing = true;
  const kernel::urgently first{s.with.for_leases};
  storage::get_view any{.how = storage::get_view::freshness::any, .at = {}};
  self->ask(s.with.replica, any, at_hand)
    .then([self, all = std::exchange(s.viewers, {})](const result<storage::viewed>& v) {
      self->state.viewing = false;
      if (!self->state.viewers.empty())
        ask_for_all(self);
      for (const auto& one : all)
        one(v);
    });
}

/// The replica is on another thread: waking that for each request costs more than many a request.
void ask_any(pointer self, std::function<void(const result<storage::viewed>&)> then) {
  auto& s = self->state;
  s.viewers.push_back(std::move(then));
  if (!s.viewing)
    ask_for_all(self);
}

at_once perform(pointer self, const job_ptr& j, order::get_view o) {
  using kind = pipeline::freshness::kind;
  using how = storage::get_view::freshness;
  const auto& replica = self->state.with.replica;
  auto take = in_this_chain([=](const result<storage::viewed>& v) {
    if (v)
      return tell(self, j, event::viewed{v->of});
    tell(self, j, event::view_failed{v.error()});
  });
  switch (o.how.what) {
  case kind::any: ask_any(self, take); break;
  case kind::at_least:
    self->ask(replica, storage::get_view{how::not_older_than, o.how.at}, left(self, j)).then(take);
    break;
  case kind::exact:
    self->ask(replica, storage::get_view_at{o.how.at}, left(self, j)).then(take);
    break;
  case kind::linearizable:
    self->ask(replica, storage::get_view{how::linearizable, {}}, left(self, j)).then(take);
    break;
  }
  return std::nullopt;
}

// -- who asks -------------------------------------------------------------------------------------

/// For the audit log.
void note_decision(const job_ptr& j, const char* what) {
  auto* t = j->core.request().trail.get();
  if (!t || !t->decision.empty())
    return;
  t->decision = what;
  if (t->known)
    t->known();
}

void count(pointer self, const job_ptr& j, bool allowed) {
  const auto& to = self->state.with.counts;
  if (!to)
    return;
  to->authenticated(j->judged.recognized ? &j->core.request().from : nullptr, j->judged.took);
  if (j->judged.recognized)
    to->authorized(allowed);
}

result<void> judge(pointer self, const job_ptr& j) {
  auto& s = self->state;
  const auto& r = j->core.request();
  const auto& view = *j->core.view();
  auto began = self->monotonic();
  auto who = authenticate(s, j->connected, r.shown, self->now(), view);
  j->judged = {who.has_value(), self->monotonic() - began};
  OR_RETURN(auto known, std::move(who));
  j->until = known.until;
  if (auto* t = r.trail.get()) {
    t->real = known.by ? *known.by : known.who;
    if (known.by)
      t->acting = known.who;
  }
  if (!r.shown.token.empty() || r.shown.as) // what its connection says is not who it is
    kernel::trace::remark(
      typeid(identified),
      {.by = {.user = known.by ? known.by->name + " as " + known.who.name : known.who.name},
       .begun_with = j->call,
       .leads_on = true});
  j->core.asked_by(std::move(known.who));
  return authz::authorize(r, view, *s.roles, r.trail ? &r.trail->reason : nullptr);
}

at_once perform(pointer self, const job_ptr& j, order::judge o) {
  if (o.newest_roles)
    self->state.roles->sync(*j->core.view());
  if (j->part)
    return event::judged{};
  auto may = judge(self, j);
  if (may) {
    note_decision(j, "allow");
    count(self, j, true);
  }
  return event::judged{std::move(may)};
}

at_once perform(pointer self, const job_ptr& j, order::refuse o) {
  if (o.why == reason::forbidden)
    note_decision(j, "forbid");
  count(self, j, false);
  settle(j, std::move(o.with));
  return std::nullopt;
}

at_once perform(pointer self, const job_ptr& j, order::fetch_keys) {
  if (!self->state.with.issuer)
    return event::keys_came{};
  self->ask(self->state.with.issuer->fetcher, fetch_keys{}, left(self, j))
    .then([=](const result<keys_fetched>&) { tell(self, j, event::keys_came{}); });
  return std::nullopt;
}

// -- queues ---------------------------------------------------------------------------------------

at_once perform(pointer self, const job_ptr& j, order::take_seat o) {
  if (j->go || j->part)
    return event::seated{};
  j->go = [self, held = std::weak_ptr{j}] {
    if (auto it = held.lock())
      leave(self, it->at);
  };
  auto at_last = in_this_chain([self, j](bool may) {
    tell(self, j, event::seated{may ? event::queued::yes : event::queued::in_vain});
  });
  if (enter(self, j->core.request(), *j->core.view(), o.patience, j->at, at_last))
    return event::seated{};
  return std::nullopt;
}

/// One at a time is at a key that many change at once.
at_once perform(pointer self, const job_ptr& j, const order::take_turn& o) {
  if (j->leave)
    return event::turn_came{};
  auto leave = [self, key = o.key] {
    auto line = self->state.turns.find(key);
    if (line->second.empty()) {
      self->state.turns.erase(line);
      return;
    }
    auto next = std::move(line->second.front());
    line->second.pop_front();
    next();
  };
  auto [line, first] = self->state.turns.try_emplace(o.key);
  if (first) {
    j->leave = leave;
    return event::turn_came{};
  }
  line->second.push_back(in_this_chain([self, j, leave] {
    j->leave = leave;
    tell(self, j, event::turn_came{event::queued::yes});
  }));
  return std::nullopt;
}

at_once perform(pointer self, const job_ptr& j, order::wait o) {
  self->after(o.how_long, resume{[self, j] { tell(self, j, event::waited{}); }});
  return std::nullopt;
}

// -- what it comes to -----------------------------------------------------------------------------

/// What is no resource.
api::response document(const dependencies& with, const api::request& r, const store::view& view,
                       const authz::policy& roles) {
  auto elsewhere = std::any_of(with.elsewhere.begin(), with.elsewhere.end(),
                               [&](const std::string& start) { return r.path.starts_with(start); });
  if (elsewhere) { // the gateway serves it, and may ask for more than the path (front/page.hpp)
    auto held = nlohmann::json::array();
    for (const auto& one : authz::rules_of(r.from, "", roles).list)
      held.push_back(authz::to_json(one));
    return {.code = 204, .body = share(held.dump())};
  }
  if (auto identity = identity_document(with.tokens, r.path))
    return std::move(*identity);
  auto own = with.pages->get(r, with.kinds->all(view));
  return with.aggregated ? with.aggregated->complete(r, std::move(own)) : own;
}

/// Who waits for another server keeps nobody else waiting.
void step_aside(pointer self, const job_ptr& j) {
  leave(self, j->at);
  if (auto pass_turn = std::exchange(j->leave, nullptr))
    pass_turn();
}

at_once perform(pointer self, const job_ptr& j, order::call_out o) {
  step_aside(self, j);
  make_calls(self, j->calls.take_open(), j->core.view(), o.until,
             [self, j] { tell(self, j, event::called{}); });
  return std::nullopt;
}

/// The request begins again, with a new view, when its user's pause is over.
at_once sit_out(pointer self, const job_ptr& j, duration pause) {
  const auto& r = j->core.request();
  if (self->now() + pause >= j->deadline) {
    settle(j, api::status_of(pipeline::out_of_time(), r));
  } else if (!r.fence && std::ranges::count(r.from.groups, "system:masters") == 0
             && !self->state.paced.hold(r.from.name)) {
    settle(j, api::status_of({.reason = reason::too_many_requests,
                              .message = "too many expensive requests at once; send fewer",
                              .retry_after_seconds = 1},
                             r));
  } else {
    step_aside(self, j);
    return perform(self, j, order::wait{pause});
  }
  return std::nullopt;
}

at_once perform(pointer self, const job_ptr& j, order::prepare) {
  auto& s = self->state;
  const auto& r = j->core.request();
  const auto& view = *j->core.view();
  if (r.accept == aggregation::only_judged)
    return event::prepared{pipeline::finished{{.code = 204}}};
  if (auto whom = served_elsewhere(s.with, r)) {
    step_aside(self, j);
    ask_elsewhere(self, whom, r, left(self, j), [j](api::response a) { settle(j, std::move(a)); });
    return std::nullopt;
  }
  if (r.verb == api::verb::document)
    return event::prepared{pipeline::finished{document(s.with, r, view, *s.roles)}};
  if (auto pause = s.paced.pause_of(r.from.name, self->now()); pause > duration{})
    return sit_out(self, j, pause);
  auto kinds = s.with.kinds->of(view, r.group, r.version, r.resource);
  auto run = j->first.value_or(first_run{self->now(), s.random});
  pipeline::environment env{.catalog = std::move(kinds.catalog),
                            .now = run.now,
                            .random = j->first ? run.random : s.random,
                            .set = s.with.set,
                            .admission = s.admission,
                            .server = self->process().name(),
                            .leader_scope = true, // the front lets no fence in
                            .exact = j->core.exact(),
                            .policy = s.roles,
                            .tokens = s.with.tokens,
                            .issuer = issuer_of(s.with),
                            .keys_newest = j->core.has_newest_keys(),
                            .calls = &j->calls};
  auto began = self->monotonic();
  auto step = pipeline::prepare(r, view, env);
  s.paced.spent(r.from.name, self->monotonic() - began, self->now());
  if (j->calls.waits() && !j->first) {
    j->first = run;
    s.random = random_source{s.seeds()}; // the numbers that would follow are this request's
  }
  return event::prepared{std::move(step)};
}

at_once perform(pointer self, const job_ptr& j, order::propose) {
  auto what = j->core.transaction();
  auto cause = what.cause = kernel::trace::current_cause();
  what.fence = j->core.request().fence;
  const kernel::urgently first{self->state.with.for_leases};
  self->ask(self->state.with.replica, storage::transact{std::move(what)}, left(self, j))
    .then([=](result<storage::transacted> r) {
      if (!r || r->what.first == revision{}) // the store names only those who changed something
        kernel::trace::also_caused_by(cause);
      if (r)
        return tell(self, j, event::applied{r->what, r->after});
      tell(self, j, event::not_applied{r.error()});
    });
  return std::nullopt;
}

at_once perform(pointer self, const job_ptr& j, order::answer o) {
  const auto& wrote = j->core.transaction().then;
  if (o.with.code >= 300 || wrote.empty()
      || pipeline::veil_of(wrote.front().value) == pipeline::veil::none) {
    settle(j, std::move(o.with));
    return std::nullopt;
  }
  step_aside(self, j);
  after_uninitialized(self, j->core.request(), wrote.front(), std::move(o.with),
                      [j](api::response a) { settle(j, std::move(a)); });
  return std::nullopt;
}

at_once perform(pointer, const job_ptr& j, order::open_watch o) {
  settle(j, opened{std::move(o.plan), j->core.view(), j->until});
  return std::nullopt;
}

/// The parts of a request, on their way.
struct parts {
  pipeline::several what;
  std::size_t begun = 0;
  std::size_t under_way = 0;
  bool over = false; // it was answered
};
using parts_ptr = std::shared_ptr<parts>;

void go_on(pointer self, const job_ptr& j, const parts_ptr& all);

void end_part(pointer self, const job_ptr& j, const parts_ptr& all, api::response came) {
  --all->under_way;
  if (all->over)
    return;
  if (!all->what.fine(came)) {
    all->over = true;
    return settle(j, std::move(came));
  }
  all->what.done.version = std::max(all->what.done.version, came.version);
  go_on(self, j, all);
}

void go_on(pointer self, const job_ptr& j, const parts_ptr& all) {
  auto& each = all->what.each;
  while (!all->over && all->begun < each.size() && all->under_way < most_parts) {
    ++all->under_way;
    request_core core{
      std::move(each[all->begun++]),
      {.began = self->now(), .deadline = j->deadline, .storage_patience = storage_patience}};
    auto then = [self, j, all](settled s) {
      end_part(self, j, all, std::get<api::response>(std::move(s)));
    };
    tell(self,
         std::make_shared<job>(job{.core = std::move(core),
                                   .then = std::move(then),
                                   .deadline = j->deadline,
                                   .connected = j->connected,
                                   .part = true}),
         event::begun{});
  }
  if (all->over || all->under_way > 0)
    return;
  all->over = true;
  settle(j, std::move(all->what.done));
}

at_once perform(pointer self, const job_ptr& j, order::run_parts o) {
  go_on(self, j, std::make_shared<parts>(parts{.what = std::move(o.what)}));
  return std::nullopt;
}

/// Tells the core what came, and does what it orders for as long as that takes no waiting. An
/// exception ends this request alone.
void tell(pointer self, const job_ptr& j, event_t what) {
  const auto& r = j->core.request();
  auto done = contained(
    [&] {
      for (at_once next = std::move(what); next && j->then;) {
        auto order = j->core.step(std::move(*next), self->now());
        next = std::visit([&](auto&& o) { return perform(self, j, std::forward<decltype(o)>(o)); },
                          std::move(order));
      }
    },
    [&] {
      auto about = r.resource.empty() ? r.path : r.resource + " " + r.ns + "/" + r.name;
      return "the request of " + r.from.name + " for " + about;
    });
  if (!done && j->then)
    settle(j, api::status_of(done.error(), r));
}

} // namespace

void run_request(pointer self, api::request what, duration budget,
                 std::function<void(settled)> then) {
  auto now = self->now();
  auto connected = what.from;
  hide_foreign_token(self->state.with, what);
  request_core core{std::move(what),
                    {.began = now, .deadline = now + budget, .storage_patience = storage_patience}};
  tell(self,
       std::make_shared<job>(job{.core = std::move(core),
                                 .then = std::move(then),
                                 .deadline = now + budget,
                                 .connected = std::move(connected)}),
       event::begun{});
}

} // namespace troupe::api_worker

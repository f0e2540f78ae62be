// The autoscalers' actor: a round for each of them every period, and at once when its spec changes.
// Not the generic reconciler, since what a round looks at is in no cache.
#include "actors/client/steady.hpp"
#include "actors/controllers/autoscaler/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/shell/set_aside.hpp"
#include "actors/kernel/actor.hpp"
#include "config/api/peek.hpp"
#include "config/settings/master.hpp"

namespace troupe::autoscaler {
namespace {

constexpr const char* component = "horizontal-pod-autoscaler";
constexpr std::size_t most_rounds = 32; // under way at once
constexpr duration shortest_period = 100ms;
constexpr duration longest_sleep = 1s;

struct wake {
  using local_only = void;
};
using scaler_actor = client::informed_actor::extend<proto::tell<wake>>;

/// One autoscaler; between rounds it is in `due`.
struct followed {
  api::object_ptr object;
  history past;
  selector_ptr pods;
  std::optional<instant> next; // steady; nothing: in a round
};

struct scaler_state {
  scaler_state() = default;
  control::dependencies with;
  duration period{};
  control::cache known{{autoscalers}};
  revision told{};
  std::map<std::string, std::shared_ptr<followed>> all; // by namespace/name
  std::set<std::pair<instant, std::string>> due;
  std::size_t rounds = 0;
  control::event_book events{8192};
  random_source random{0};
  control::outbox out;
  control::aside_book aside; // by namespace/name
};
using pointer = kernel::self_ptr<scaler_actor, scaler_state>;

struct round {
  std::string key;
  std::weak_ptr<followed> of; // gone with the object
  api::object_ptr object;
  observed seen;
  sources from;
  std::size_t open = 0; // calls
};
using round_ptr = std::shared_ptr<round>;

void begin_due(pointer self);

/// `object_bytes`: as for the outbox.
void call(pointer self, api::request what, std::size_t object_bytes,
          std::function<void(result<shared_bytes>)> then) {
  self->state.out.send(std::move(what), object_bytes,
                       [then = std::move(then)](result<client::called> r) {
                         if (auto why = r ? control::failure_of(r->answer) : r.error())
                           return then(*why);
                         then(r->answer.body ? api::whole_body(r->answer) : share(std::string{}));
                       });
}

void end_round(pointer self, const round& r);

/// One of the writes with which a round ends. `instead`: sent if its object is not there.
void write_for(pointer self, const round_ptr& r, api::request what, std::size_t object_bytes,
               std::optional<api::request> instead = {}) {
  ++r->open;
  call(self, std::move(what), object_bytes,
       [self, r, instead = std::move(instead)](const result<shared_bytes>& done) {
         if (instead && !done && done.error().reason == reason::not_found)
           write_for(self, r, *instead, 0);
         if (--r->open > 0)
           return;
         end_round(self, *r);
         begin_due(self);
       });
}

/// A warning that comes every round is counted every round, and soon written only now and then.
void record(pointer self, const round_ptr& r, const control::emit& e) {
  constexpr std::int64_t repeats = 20;
  const auto& said = self->state.events.note(e, self->now(), self->state.random);
  if (e.what == control::emit::kind::warning && said.count > repeats && said.count % repeats != 0)
    return;
  control::target at{{"", "v1", "events"}, e.about.ns, said.name};
  auto body = control::event_body(e, component, said.name, said.first, self->now(), said.count);
  auto create = *control::request_of(control::create{at.of, at.ns, at.name, body});
  if (said.count == 1)
    write_for(self, r, std::move(create), 0);
  else
    write_for(self, r, *control::request_of(control::patch{at, body}), 0, std::move(create));
}

bool same_spec(const api::object& a, const api::object& b) {
  return api::peek_raw(*a.body, {"spec"}) == api::peek_raw(*b.body, {"spec"});
}

void schedule(scaler_state& s, const std::string& key, followed& f, std::optional<instant> at) {
  if (f.next)
    s.due.erase({*f.next, key});
  f.next = at;
  if (at)
    s.due.emplace(*at, key);
}

void end_round(pointer self, const round& r) {
  auto& s = self->state;
  --s.rounds;
  if (auto f = r.of.lock())
    schedule(s, r.key, *f, r.seen.steady + (same_spec(*f->object, *r.object) ? s.period : 0s));
}

/// A write that fails is made up for by the next round.
void perform(pointer self, const round_ptr& r, const control::actions& todo) {
  for (const auto& a : todo)
    if (const auto* e = std::get_if<control::emit>(&a))
      record(self, r, *e);
    else
      write_for(self, r, *control::request_of(a), r->object->body->size());
  if (r->open == 0)
    end_round(self, *r);
}

void go_on(pointer self, const round_ptr& r) {
  auto f = r->of.lock();
  if (!f)
    return end_round(self, *r);
  outcome made;
  auto why = control::thrown_by([&] {
    if (r->from.answers.empty())
      r->seen.hpa = view::from(*r->object).value(); // what the API stored is JSON
    made = plan(r->seen, r->from);
  });
  if (why) {
    self->state.aside.note(r->key, autoscalers, r->object.get(), *why);
    return end_round(self, *r);
  }
  if (r->from.wanted.empty()) {
    self->state.aside.end(r->key, r->object.get());
    f->past = std::move(made.past);
    f->pods = std::move(made.pods);
    return perform(self, r, made.todo);
  }
  r->open = r->from.wanted.size();
  for (auto& [path, what] : std::exchange(r->from.wanted, {}))
    call(self, std::move(what), 0, [self, r, key = path](result<shared_bytes> answer) {
      r->from.answers.emplace(key, std::move(answer));
      if (--r->open > 0)
        return;
      go_on(self, r);
      begin_due(self); // the round may have ended
    });
}

void begin_due(pointer self) {
  auto& s = self->state;
  auto now = client::steady(self);
  while (self->fence() && s.rounds < most_rounds && !s.due.empty() && s.due.begin()->first <= now) {
    auto key = s.due.begin()->second;
    const auto& f = s.all.at(key);
    schedule(s, key, *f, std::nullopt);
    observed seen{.hpa = {},
                  .past = f->past,
                  .now = self->now(),
                  .steady = now,
                  .down_window = s.with.settings->hpa_downscale};
    auto ns = f->object->meta.ns + '/';
    for (auto at = s.all.lower_bound(ns); at != s.all.end() && at->first.starts_with(ns); ++at)
      if (at->second != f && at->second->pods)
        seen.others.emplace_back(at->second->object->meta.name, at->second->pods);
    ++s.rounds;
    go_on(self, std::make_shared<round>(round{key, f, f->object, std::move(seen), {}}));
  }
}

void note(pointer self, const api::object_ptr& now, const api::object_ptr& before) {
  auto& s = self->state;
  auto key = control::key_of((now ? now : before)->meta);
  if (auto old = s.all.find(key);
      old != s.all.end() && (!now || now->meta.uid != old->second->object->meta.uid)) {
    schedule(s, key, *old->second, std::nullopt);
    s.all.erase(old);
    s.aside.end(key, nullptr);
  }
  if (!now)
    return;
  auto& f = s.all[key];
  auto at_once = !f || (f->next && !same_spec(*f->object, *now));
  if (!f)
    f = std::make_shared<followed>();
  f->object = now;
  if (at_once)
    schedule(s, key, *f, client::steady(self));
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told = news.upto;
  control::cache::change tell = [self](const auto&, const auto& now, const auto& before) {
    note(self, now, before);
  };
  std::vector<api::object_ptr> all;
  for (const auto& e : news.events)
    if (news.whole)
      all.push_back(e.of);
    else if (e.what == api::event::kind::deleted)
      s.known.gone(autoscalers, e.of->meta.ns, e.of->meta.name, tell);
    else
      s.known.put(autoscalers, e.of, tell);
  if (news.whole)
    s.known.whole(autoscalers, all, tell);
  begin_due(self);
}

void look(pointer self) {
  auto& s = self->state;
  self->tell(s.with.informer(autoscalers), client::inform{self, s.told});
  begin_due(self);
  if (self->fence())
    for (const auto& e : s.aside.take(client::steady(self)))
      s.out.record(e, s.random);
  self->after(s.all.empty() ? client::inform_every : std::min(s.period / 4, longest_sleep), wake{});
}

scaler_actor::behavior_type behave(pointer self, control::dependencies with) {
  auto& s = self->state;
  s.with = std::move(with);
  s.period = std::max(s.with.settings->hpa_period, shortest_period);
  s.random = self->process().random(self->path());
  s.out.open(*self, {s.with.api, s.with.user, component});
  s.aside = control::aside_book{self->path()};
  look(self);
  return {[self](const client::informed& m) { learn(self, *m.what); },
          [self](const wake&) { look(self); }};
}

kernel::spawned spawn_scaler(const kernel::place& at, const control::dependencies& with) {
  return kernel::spawn<scaler_actor, scaler_state>(at, behave, with);
}

} // namespace
} // namespace troupe::autoscaler

namespace troupe::control {

registration autoscaler_controller(const dependencies& with) {
  registration out;
  out.name = "autoscaler";
  out.reads = {autoscaler::autoscalers};
  out.actor = [with](const kernel::place& at) { return autoscaler::spawn_scaler(at, with); };
  return out;
}

} // namespace troupe::control

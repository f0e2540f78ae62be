#include "actors/controllers/shell/reconciler.hpp"

#include "actors/controllers/shell/questions.hpp"
#include "actors/controllers/shell/reconciling.hpp"
#include "actors/controllers/shell/subject.hpp"
#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::control::reconciling {
namespace {

constexpr duration look_at_least = 1s;   // for parked keys, questions and new kinds
constexpr duration turn = 10ms; // of planning; then the other actors of this thread have theirs
constexpr duration aside_for = 5min;      // unless something changes: memory may have been short
// Keys of new objects that are performed at once, and as many of changed ones. They are many, so
// that the outbox can send the first write of each before the later writes of any.
constexpr std::size_t most_hurried = 256;

void arm(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
  const auto& what = s.with.what;
  auto at = std::max(s.subscribed + client::inform_every, now + 1ms);
  if (s.queue.parked() > 0 || !s.aside.empty() || what.questions || what.reads_too)
    at = std::min(at, now + look_at_least);
  if (s.with.what.tick)
    at = std::min(at, now + std::max<duration>(s.with.what.every, 1ms));
  // What waits for room goes on when a performance ends.
  if (auto next = s.queue.next_at(); next && s.known.complete())
    at = std::min(at, std::max(*next, now + 1ms));
  // One slice for each wake-up: controllers keep pace with each other, and share what they parse.
  if (!s.unread.empty())
    at = now + 1ms;
  if (s.armed && *s.armed <= at) // also one that is due: it waits in the mailbox
    return;
  s.armed = at;
  self->after(at - now, look_again{at});
}

// -- setting aside --------------------------------------------------------------

void note_object_fault(reconciler_state& s, const cache::fault& f) {
  s.aside.note(f.object->meta.uid, f.of, f.object.get(), f.why);
  if (auto last = without_finalizer(s.with.what, f.of, f.object->meta))
    s.out.send(request_of(*last).value(), f.object->body->size(),
               [](const result<client::called>&) {});
}

/// A call of the controller that is about no single object: its fault is logged, and the next call
/// may do better.
void guarded(reconciler_state& s, const std::string& call, const std::function<void()>& work) {
  if (auto why = thrown_by(work))
    s.aside.note(call, {}, nullptr, *why);
}

// -- questions ------------------------------------------------------------------

void ask_about(pointer self, registration::question q) {
  auto r = request_for(q);
  self->state.out.send(
    std::move(r), 0, [self, q = std::move(q)](const result<client::called>& answer) {
      auto& s = self->state;
      auto failed = answer ? failure_of(answer->answer) : std::optional{answer.error()};
      if (failed && failed->reason != reason::not_found) {
        s.open_questions.push_back(q); // asked again at the next look
        return;
      }
      keys due;
      guarded(s, "an answer", [&] {
        s.with.what.answered(q, failed ? registration::reply{} : reply_of(q, answer->answer), due);
      });
      for (const auto& key : due)
        s.queue.add(key);
      pump(self);
    });
}

void ask_questions(pointer self) {
  auto& s = self->state;
  if (!s.with.what.questions || !s.known.complete())
    return;
  auto all = std::exchange(s.open_questions, {});
  std::vector<registration::question> more;
  guarded(s, "a question", [&] { more = s.with.what.questions(); });
  all.insert(all.end(), more.begin(), more.end());
  for (auto& q : all)
    ask_about(self, std::move(q));
}

// -- planning -------------------------------------------------------------------

/// True: the key has to wait, and will be due again.
bool gathers_news(reconciler_state& s, const std::string& key, instant now) {
  auto end_in = [&](const std::map<std::string, instant>& waits) {
    auto found = waits.find(key);
    return found == waits.end() ? now : found->second;
  };
  auto until =
    std::max(end_in(s.gathers), s.queue.haste_of(key) == haste::usual ? end_in(s.lulls) : now);
  if (until <= now) {
    s.gathers.erase(key);
    s.lulls.erase(key);
    return false;
  }
  s.queue.postpone(key, until);
  return true;
}

/// What made a key due leads to its plan's writes; where that only waits, to those of the next.
void name_causes(reconciler_state& s, const std::string& key, const actions& plan,
                 std::set<cause_id>& named) {
  auto waits = [](const action& a) { return std::holds_alternative<again>(a); };
  if (!plan.empty() && std::ranges::all_of(plan, waits))
    return;
  if (auto all = s.causes.extract(key); all && !plan.empty())
    for (auto why : all.mapped())
      if (why != kernel::trace::current_cause() && named.insert(why).second)
        kernel::trace::also_caused_by(why);
}

/// A key whose plan throws is set aside; all that is ordered for it then lets deletions end.
actions plan_of(pointer self, const std::string& key, instant now) {
  auto& s = self->state;
  auto trouble = s.trouble.find(key);
  const moment m{.now = self->now(),
                 .steady = now,
                 .seed = s.random(),
                 .trouble =
                   trouble == s.trouble.end() ? std::nullopt : std::optional{trouble->second}};
  actions plan;
  auto wake = [self](const std::string& due) {
    self->state.queue.add(due);
    pump(self);
  };
  auto why = thrown_by([&] {
    plan = s.with.what.plan(s.known, key, m);
    if (s.with.what.gate)
      plan = s.with.what.gate(*self, s.known, key, std::move(plan), wake);
  });
  for (const auto& f : s.known.take_faults())
    note_object_fault(s, f);
  if (why) {
    note_plan_fault(s, key, *why);
    plan = let_go(s.with.what, s.known, subject_of(s.with.what, s.known, key));
    plan.push_back(again{aside_for});
  } else if (s.aside.holds('/' + key)) {
    s.aside.end('/' + key, subject_of(s.with.what, s.known, key).object.get());
  }
  return plan;
}

/// Tells the controller of one change, and sets the object aside if that throws.
void show_change(reconciler_state& s, const resource& of, const api::object_ptr& now,
                 const api::object_ptr& before, keys& due) {
  s.pending.note(of, now, before);
  auto why = thrown_by([&] { s.with.what.concerns(s.known, of, now, before, due); });
  if (why && now && before) // the fault may lie in the old version: this one is shown as new
    why = thrown_by([&] { s.with.what.concerns(s.known, of, now, nullptr, due); });
  auto faults = s.known.take_faults();
  if (why && now)
    faults.push_back({of, now, std::move(*why)});
  for (const auto& f : faults)
    note_object_fault(s, f);
  if (before && !(now && s.aside.holds(before->meta.uid, now->meta.version)))
    s.aside.end(before->meta.uid, now.get());
}

/// Of a change of one of the controller's own objects.
haste haste_of_change(const api::object& now, const api::object* before) {
  if (before == nullptr || before->meta.uid != now.meta.uid)
    return haste::created;
  return before->meta.generation != now.meta.generation
             && api::peek_raw(*before->body, {"spec"}) != api::peek_raw(*now.body, {"spec"})
           ? haste::changed
           : haste::usual;
}

void learn_of_quotas(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told[resource_quotas] = news.upto;
  for (const auto& [key, at] : s.refused.woken_by(news, steady(self)))
    s.queue.add_at(key, at);
  arm(self);
}

void apply_events(cache& known, const resource& of, const client::informed::news& news,
                  const cache::change& tell) {
  if (news.whole && news.step && news.events.empty())
    return known.whole(of, news.step->after.all(), tell);
  std::vector<api::object_ptr> all;
  for (const auto& e : news.events)
    if (news.whole)
      all.push_back(e.of);
    else if (e.what == api::event::kind::deleted)
      known.gone(of, e.of->meta.ns, e.of->meta.name, tell);
    else
      known.put(of, e.of, tell);
  if (news.whole)
    known.whole(of, all, tell);
}

void plan_later(pointer self) {
  if (!std::exchange(self->state.rests, true))
    self->tell(reconciler_actor{self}, plan_on{});
}

const resource* kind_told_of(const reconciler_state& s, const client::informed::news& news) {
  auto of = std::ranges::find_if(s.with.what.reads, [&](const auto& r) {
    return r.group == news.group && r.plural == news.resource;
  });
  return of == s.with.what.reads.end() ? nullptr : &*of;
}

/// Takes in the news, or its next slice.
void take_in(reconciler_state& s, const client::informed::news& news) {
  const auto* of = kind_told_of(s, news);
  if (of == nullptr)
    return;
  keys concerned;
  const cache::change tell = [&](const resource& r, const api::object_ptr& now,
                                 const api::object_ptr& before) {
    if (!news.whole) {
      show_change(s, r, now, before, concerned);
      if (now && r == s.with.what.reads.front())
        if (auto key = now->meta.ns.empty() ? now->meta.name : key_of(now->meta);
            concerned.contains(key))
          s.queue.add(key, haste_of_change(*now, before.get()));
      return;
    }
    keys its;
    show_change(s, r, now, before, its);
    for (const auto& key : its) // a list does not lead to who wrote it
      note_cause(s.causes[key], now ? now->cause : cause_id{});
    concerned.merge(its);
  };
  if (s.known.behind()) {
    s.pending = {}; // what it has counted in the cache includes the slices to come
    s.known.catch_up(tell);
  } else if (!news.step || s.with.what.one_by_one
             || !s.known.adopt(*of, *news.step, news.whole, tell)) {
    apply_events(s.known, *of, news, tell);
  }
  if (!s.known.behind())
    for (const auto& key : s.awaited.seen(*of, news.upto))
      s.queue.unpark(key);
  for (const auto& key : concerned) {
    s.queue.add(key);
    note_cause(s.causes[key]);
  }
}

/// Until nothing is unread, or the cache is behind.
void read_on(reconciler_state& s) {
  for (; !s.unread.empty(); s.unread.pop_front()) {
    take_in(s, *s.unread.front().what);
    if (s.known.behind())
      return;
  }
}

void learn(pointer self, const client::informed& m) {
  auto& s = self->state;
  const auto& news = *m.what;
  if (news.group == resource_quotas.group && news.resource == resource_quotas.plural)
    learn_of_quotas(self, news);
  const auto* of = kind_told_of(s, news);
  if (of == nullptr)
    return;
  s.told[*of] = news.upto;
  s.unread.push_back(m);
  if (!s.known.behind())
    read_on(s);
  if (s.known.behind())
    return arm(self);
  // All news that wait are taken in before anything is planned: a slow plan makes larger batches.
  if (s.queue.ready() > 0 && !self->mailbox().empty())
    plan_later(self);
  else
    pump(self);
}

/// Takes up the kinds that came and lets those go that went.
void follow_kinds(pointer self) {
  auto& s = self->state;
  auto now = s.with.what.reads_too ? s.with.what.reads_too() : nullptr;
  if (now == s.more)
    return;
  static const std::map<resource, client::informer_actor> none;
  auto before = std::exchange(s.more, now);
  keys concerned;
  for (const auto& [r, from] : before ? *before : none)
    if (!now || !now->contains(r) || now->at(r) != from) {
      s.known.drop(r, [&](const resource& of, const auto& is, const auto& was) {
        show_change(s, of, is, was, concerned);
      });
      std::erase(s.with.what.reads, r);
      s.with.informers.erase(r);
      s.told.erase(r);
    }
  for (const auto& [r, from] : now ? *now : none)
    if (!before || !before->contains(r) || before->at(r) != from) {
      s.known.add(r);
      s.with.what.reads.push_back(r);
      s.with.informers.emplace(r, from);
      self->tell(from, client::inform{self, {}, true});
    }
  guarded(s, "a change of kinds", [&] { s.with.what.reads_changed(s.known, concerned); });
  for (const auto& key : concerned)
    s.queue.add(key);
}

void look(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
  read_on(s);
  if (!s.known.behind())
    follow_kinds(self);
  if (now - s.subscribed >= client::inform_every)
    subscribe(self);
  if (s.with.what.tick && s.known.complete() && now - s.ticked >= s.with.what.every) {
    s.ticked = now;
    keys due;
    guarded(s, "a periodic check", [&] { s.with.what.tick(s.known, now, due); });
    for (const auto& key : due)
      s.queue.add(key);
  }
  ask_questions(self);
  if (self->fence())
    for (const auto& e : s.aside.take(now))
      s.out.record(e, s.random);
  if (now - s.swept >= look_at_least) {
    s.swept = now;
    for (auto* waits : {&s.gathers, &s.lulls})
      std::erase_if(*waits, [&](const auto& one) { return one.second <= now; });
    s.queue.unpark();
  }
  pump(self);
}

reconciler_actor::behavior_type behave(pointer self, reconciler_settings with) {
  auto& s = self->state;
  s.random = self->process().random("controllers/" + with.what.name);
  s.known = cache{with.what.reads};
  // One place more than a namespace may take: it is always left to the others.
  s.queue = work_queue{work_queue::limits{.lane_keys = with.at_once,
                                          .lane_bytes = 2 * actions::most_bytes,
                                          .usual_keys = with.at_once + 1,
                                          .hurried_keys = std::max(most_hurried, with.at_once + 1),
                                          .hurried_bytes = 4 * actions::most_bytes}};
  outbox::settings writes{with.api, with.user, with.what.component, with.what.component};
  writes.at_once = std::max(writes.at_once, 4 * with.at_once);
  s.out.open(*self, std::move(writes));
  s.aside = aside_book{self->path()};
  s.with = std::move(with);
  s.ticked = steady(self) - s.with.what.every; // the first tick is due
  follow_kinds(self);
  subscribe(self);
  arm(self);
  return {
    [self](const client::informed& m) { learn(self, m); },
    [self](const look_again& m) {
      if (self->state.armed != m.due)
        return; // an earlier one was armed since, and arms the next
      self->state.armed.reset();
      look(self);
    },
    [self](const plan_on&) {
      self->state.rests = false;
      pump(self);
    },
  };
}

} // namespace

void pump(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
  std::set<cause_id> named; // as causes of this message: many keys have the same
  while (s.known.complete() && self->fence()) {
    if (steady(self) - now > turn) {
      plan_later(self);
      break;
    }
    auto key = s.queue.next(now);
    if (!key)
      break;
    if (!s.awaited.settled(*key, now)) {
      s.queue.park(*key);
      continue;
    }
    if (gathers_news(s, *key, now))
      continue;
    auto plan = plan_of(self, *key, now);
    if (auto pause = s.with.what.pause ? s.with.what.pause(s.known, *key, plan) : duration{};
        pause > 0s)
      s.gathers[*key] = now + pause;
    name_causes(s, *key, plan, named);
    carry_out(self, *key, std::move(plan));
  }
  arm(self);
}

void subscribe(pointer self) {
  auto& s = self->state;
  s.subscribed = steady(self);
  for (const auto& r : s.with.what.reads)
    if (auto from = s.with.informers.find(r); from != s.with.informers.end())
      self->tell(from->second, client::inform{self, s.told[r], true});
  if (auto from = s.with.informers.find(resource_quotas);
      s.refused.any() && from != s.with.informers.end() && !s.known.reads(resource_quotas))
    self->tell(from->second, client::inform{self, s.told[resource_quotas]});
}

} // namespace troupe::control::reconciling

namespace troupe::control {

reconciler_actor spawn_reconciler(const kernel::place& at, reconciler_settings with) {
  return kernel::spawn<reconciler_actor, reconciling::reconciler_state>(at, reconciling::behave,
                                                                        std::move(with));
}

} // namespace troupe::control

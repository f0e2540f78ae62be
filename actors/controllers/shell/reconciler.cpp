#include "actors/controllers/shell/reconciler.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/expectations.hpp"
#include "actors/controllers/shell/backlog.hpp"
#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/shell/questions.hpp"
#include "actors/controllers/shell/recount.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/controllers/shell/set_aside.hpp"
#include "actors/controllers/shell/subject.hpp"
#include "actors/controllers/shell/work_queue.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

constexpr duration after_doubt = 5s;     // before a key whose write's outcome is unknown is planned
constexpr duration when_behind = 20ms;   // before the cache is compared with the API again
constexpr duration look_at_least = 1s;   // for parked keys whose patience may have ended
constexpr duration turn = 10ms; // of planning; then the other actors of this thread have theirs
constexpr duration long_plan = 2ms; // after one, its key lets news gather
constexpr duration longest_gathering = 250ms;
constexpr duration after_creating = 25ms; // what is new changes several times in a row
constexpr duration longest_rest = 2s;     // after writes that were refused, or very large
constexpr duration aside_for = 5min;      // unless something changes: memory may have been short

/// One write with what is said of it.
struct step {
  action what;
  std::vector<emit> said;
};

/// One key's plan while it is performed.
struct performance {
  std::string key;
  std::vector<step> steps;
  std::size_t next = 0;
  std::size_t under_way = 0;
  std::size_t in_a_row = 0; // overlapping writes that succeeded
  bool large = false;       // one write alone filled the outbox
  instant began{};
  std::optional<failure> failed;
  std::optional<failure> held_back; // why the plan was cut: it fails after its last step
  cause_id planned = kernel::trace::current_cause();
};
using performance_ptr = std::shared_ptr<performance>;

struct reconciler_state {
  reconciler_state() : known({}), random(0) {}
  reconciler_settings with;
  cache known;
  expectations awaited;
  work_queue queue;
  outbox out;
  backlog pending;
  aside_book aside; // objects by uid; keys, after a "/", whose plan threw
  random_source random;
  std::map<resource, revision> told;
  std::map<std::string, failure> trouble; // by key
  std::map<std::string, std::vector<cause_id>> causes; // by key: the last that made it due
  std::set<std::string> confirmed;        // keys whose creations may be trusted to count right
  std::vector<registration::question> open_questions;
  registration::more_reads more; // what it reads besides the registration's own
  std::map<std::string, instant> gathers; // by key: not planned before
  std::size_t performing = 0;
  // Times of the steady clock, as all that is measured here: the time of day may jump.
  instant subscribed{};
  instant ticked{};
  std::optional<instant> armed; // when look_again comes
  bool rests = false;           // plan_on is on its way
};
using pointer = kernel::self_ptr<reconciler_actor, reconciler_state>;

using client::steady;

void pump(pointer self);

/// The last one alone will not do: that is often the echo of the controller's own write.
void note_cause(std::vector<cause_id>& of_key, cause_id now = kernel::trace::current_cause()) {
  constexpr std::size_t most = 16;
  if (raw(now) == 0 || (!of_key.empty() && of_key.back() == now))
    return;
  if (of_key.size() == most)
    of_key.erase(of_key.begin());
  of_key.push_back(now);
}
void go_on(pointer self, const performance_ptr& p);

/// Soft failures are answered by planning again; what is left is worth telling.
bool tells(const failure& f) {
  switch (f.reason) {
  case reason::conflict:
  case reason::not_found:
  case reason::gone:
  case reason::expired:
  case reason::timeout:
  case reason::unavailable:
  case reason::too_many_requests: return false;
  default: return true;
  }
}

void arm(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
  auto at = now + look_at_least;
  if (s.with.what.tick)
    at = std::min(at, now + std::max<duration>(s.with.what.every, 1ms));
  // What waits for room goes on when a performance ends.
  if (auto next = s.queue.next_at(); next && s.performing <= s.with.at_once && s.known.complete())
    at = std::min(at, std::max(*next, now + 1ms));
  if (s.armed && *s.armed <= at) // also one that is due: it waits in the mailbox
    return;
  s.armed = at;
  self->after(at - now, look_again{at});
}

// -- setting aside --------------------------------------------------------------

void note_plan_fault(reconciler_state& s, const std::string& key, const std::string& why) {
  auto who = subject_of(s.with.what, s.known, key);
  s.aside.note('/' + key, who.of, who.object.get(), why);
}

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

// -- performing -----------------------------------------------------------------

void finish(pointer self, const performance_ptr& p) {
  auto& s = self->state;
  --s.performing;
  s.awaited.performed(p->key);
  if (!p->failed)
    p->failed = std::move(p->held_back);
  // A change ends the pause after a failure, but not this rest, which leaves the API to others.
  if (auto now = steady(self); p->large || (p->failed && tells(*p->failed)))
    s.gathers[p->key] =
      std::max(s.gathers[p->key], now + std::min(3 * (now - p->began), longest_rest));
  if (p->failed) {
    note_cause(s.causes[p->key], p->planned); // a deadline that passed does not lead there
    note_cause(s.causes[p->key]);
  }
  if (!p->failed) {
    s.trouble.erase(p->key);
    s.queue.done(p->key);
  } else if (p->failed->reason == reason::timeout) {
    s.confirmed.erase(p->key); // whatever it creates next is counted anew
    s.queue.done(p->key);
    s.queue.add_at(p->key, steady(self) + after_doubt);
  } else {
    if (tells(*p->failed))
      s.trouble[p->key] = *p->failed;
    s.queue.failed(p->key, steady(self));
  }
  pump(self);
}

void answered(pointer self, const performance_ptr& p, const step& what,
              const result<client::called>& r) {
  auto& s = self->state;
  --p->under_way;
  auto failed = r ? failure_of(r->answer) : std::optional{r.error()};
  bool was_gone =
    failed && failed->reason == reason::not_found && std::holds_alternative<remove>(what.what);
  if (failed && !was_gone) {
    if (!p->failed)
      p->failed = std::move(failed);
  } else {
    ++p->in_a_row;
    if (auto of = changes(what.what); of && r && s.known.reads(*of))
      s.awaited.expect(p->key, *of, r->answer.version, steady(self));
    if (const auto* made = std::get_if<create>(&what.what);
        made != nullptr && (made->of == of::pods || made->of == of::replica_sets))
      s.gathers.try_emplace(p->key, steady(self) + after_creating);
    for (const auto& e : what.said)
      s.out.record(e, s.random);
  }
  go_on(self, p);
}

/// Creates and deletes overlap, and so does one and the same patch of several pods.
bool may_overlap(const action& a, const action& b) {
  const auto* first = std::get_if<patch>(&a);
  const auto* second = std::get_if<patch>(&b);
  if (first != nullptr && second != nullptr)
    return first->at.of == of::pods && second->at.of == of::pods && first->body == second->body;
  auto whole = [](const action& one) {
    return std::holds_alternative<create>(one) || std::holds_alternative<remove>(one);
  };
  return whole(a) && whole(b);
}

void go_on(pointer self, const performance_ptr& p) {
  auto& s = self->state;
  while (!p->failed && p->next < p->steps.size()) {
    bool crowd = p->next > 0 && may_overlap(p->steps[p->next - 1].what, p->steps[p->next].what);
    // After a refusal it starts slowly: one write, and twice as many with each round of successes.
    auto room = s.trouble.contains(p->key) ? p->in_a_row + 1 : s.with.writes_at_once;
    if (p->under_way >= (crowd ? std::min(room, s.with.writes_at_once) : 1))
      return;
    if (!crowd)
      p->in_a_row = 0;
    auto& what = p->steps[p->next++];
    std::optional<api::request> request;
    if (auto why = thrown_by([&] { request = request_of(what.what); })) {
      note_plan_fault(s, p->key, *why);
      p->failed = failure{.reason = reason::internal, .message = *why};
    } else if (request) {
      auto stored = s.known.get({request->group, request->version, request->resource}, request->ns,
                                request->name);
      auto bytes = std::max(request->body.size(), stored ? stored->body->size() : 0);
      p->large = p->large || bytes >= outbox::namespace_bytes;
      ++p->under_way;
      s.out.send(std::move(*request), bytes,
                 [self, p, &what](const result<client::called>& r) { answered(self, p, what, r); });
    } else {
      for (const auto& e : what.said)
        s.out.record(e, s.random);
    }
  }
  if (p->under_way == 0)
    finish(self, p);
}

/// Writes with what follows them; an `again` becomes a time right away.
std::vector<step> steps_of(pointer self, const std::string& key, actions plan) {
  std::vector<step> out;
  for (auto& a : plan) {
    if (auto* later = std::get_if<again>(&a)) {
      self->state.queue.add_at(key, steady(self) + later->after);
    } else if (auto* e = std::get_if<emit>(&a)) {
      if (out.empty())
        out.push_back({.what = again{}, .said = {}}); // said on its own
      out.back().said.push_back(std::move(*e));
    } else {
      out.push_back({.what = std::move(a), .said = {}});
    }
  }
  return out;
}

/// Cuts the plan where it creates what must not be created now, and answers why.
std::optional<failure> hold_back(reconciler_state& s, const std::string& key, actions& plan) {
  auto creation =
    std::ranges::find_if(plan, [](const action& a) { return std::holds_alternative<create>(a); });
  auto owner = creation == plan.end() ? nullptr : subject_of(s.with.what, s.known, key).object;
  if (!owner)
    return std::nullopt;
  // A child that cannot be read is not counted: it would be replaced without end.
  if (auto child = s.aside.child_of(owner->meta.uid)) {
    plan.cut(static_cast<std::size_t>(creation - plan.begin()));
    return failure{.reason = reason::forbidden,
                   .message = *child + " is set aside: correct or delete it first"};
  }
  return s.pending.trim(plan, s.known, owner->meta.uid);
}

void perform(pointer self, const std::string& key, actions plan) {
  auto& s = self->state;
  auto p = std::make_shared<performance>();
  p->key = key;
  p->began = steady(self);
  p->held_back = hold_back(s, key, plan);
  if (plan.full())
    s.queue.add(key); // for the rest; forgotten if this part fails
  s.queue.holds(key, plan.bytes());
  p->steps = steps_of(self, key, std::move(plan));
  if (p->steps.empty() && !p->held_back) {
    s.trouble.erase(key);
    s.queue.done(key);
    return;
  }
  ++s.performing;
  s.awaited.performing(key, steady(self));
  go_on(self, p);
}

// -- counting again after a change of leaders ------------------------------------

/// True: the key has to wait for the answer.
bool must_count(pointer self, const std::string& key, const actions& plan) {
  auto& s = self->state;
  if (plan.empty() && s.confirmed.contains(key) && !s.with.what.counts(s.known, key))
    s.confirmed.erase(key); // its object is gone
  if (!relies_on_count(plan) || !s.with.what.counts || s.confirmed.contains(key))
    return false;
  auto which = s.with.what.counts(s.known, key);
  if (!which)
    return false;
  ++s.performing;
  s.out.send(request_for(*which), 0,
             [self, key, which,
              planned = kernel::trace::current_cause()](const result<client::called>& answer) {
               auto& h = self->state;
               --h.performing;
               note_cause(h.causes[key], planned);
               note_cause(h.causes[key]);
               if (auto from =
                     answer ? trusted_from(h.known, *which, answer->answer) : std::nullopt) {
                 h.awaited.expect(key, which->of, *from, steady(self));
                 h.confirmed.insert(key);
                 h.queue.done(key);
                 h.queue.add(key);
               } else {
                 h.queue.done(key);
                 h.queue.add_at(key, steady(self) + when_behind);
               }
               pump(self);
             });
  return true;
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

/// An owner of thousands of pods would be planned for each change of each. After a long plan a key
/// waits three times as long, so it takes at most a quarter of the time.
void note_effort(pointer self, const std::string& key, instant began) {
  auto now = steady(self);
  if (auto took = now - began; took > long_plan)
    self->state.gathers[key] = now + std::min(3 * took, std::max(took, longest_gathering));
}

/// True: the key has to wait, and will be due again.
bool gathers_news(reconciler_state& s, const std::string& key, instant now) {
  std::erase_if(s.gathers, [&](const auto& one) { return one.second <= now; });
  auto found = s.gathers.find(key);
  if (found != s.gathers.end())
    s.queue.add_at(key, found->second);
  return found != s.gathers.end();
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
  auto why = thrown_by([&] { plan = s.with.what.plan(s.known, key, m); });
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

void pump(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
  std::set<cause_id> named; // as causes of this message: many keys have the same
  // One place more than a namespace may take: it is always left to the others.
  while (s.known.complete() && s.performing <= s.with.at_once && self->fence()) {
    if (steady(self) - now > turn) {
      if (!std::exchange(s.rests, true))
        self->tell(reconciler_actor{self}, plan_on{});
      break;
    }
    auto key = s.queue.next(now);
    if (!key)
      break;
    if (!s.awaited.settled(*key, now) || gathers_news(s, *key, now)) {
      s.queue.park(*key);
      continue;
    }
    auto began = steady(self);
    auto plan = plan_of(self, *key, now);
    note_effort(self, *key, began);
    name_causes(s, *key, plan, named);
    if (!must_count(self, *key, plan))
      perform(self, *key, std::move(plan));
  }
  arm(self);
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

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  auto of = std::find_if(s.with.what.reads.begin(), s.with.what.reads.end(), [&](const auto& r) {
    return r.group == news.group && r.plural == news.resource;
  });
  if (of == s.with.what.reads.end())
    return;
  keys concerned;
  auto tell = [&](const resource& r, const api::object_ptr& now, const api::object_ptr& before) {
    show_change(s, r, now, before, concerned);
  };
  if (news.whole) {
    std::vector<api::object_ptr> all;
    for (const auto& e : news.events)
      all.push_back(e.of);
    s.known.whole(*of, all, [&](const resource& r, const auto& now, const auto& before) {
      keys its;
      show_change(s, r, now, before, its);
      for (const auto& key : its) // a list does not lead to who wrote it
        note_cause(s.causes[key], now ? now->cause : cause_id{});
      concerned.merge(its);
    });
  } else {
    for (const auto& e : news.events)
      if (e.what == api::event::kind::deleted)
        s.known.gone(*of, e.of->meta.ns, e.of->meta.name, tell);
      else
        s.known.put(*of, e.of, tell);
  }
  s.told[*of] = news.upto;
  s.awaited.seen(*of, news.upto);
  for (const auto& key : concerned) {
    s.queue.add(key);
    note_cause(s.causes[key]);
  }
  s.queue.unpark();
  pump(self);
}

void subscribe(pointer self) {
  auto& s = self->state;
  s.subscribed = steady(self);
  for (const auto& r : s.with.what.reads)
    if (auto from = s.with.informers.find(r); from != s.with.informers.end())
      self->tell(from->second, client::inform{self, s.told[r]});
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
      self->tell(from, client::inform{self, {}});
    }
  guarded(s, "a change of kinds", [&] { s.with.what.reads_changed(s.known, concerned); });
  for (const auto& key : concerned)
    s.queue.add(key);
}

void look(pointer self) {
  auto& s = self->state;
  auto now = steady(self);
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
  s.queue.unpark();
  pump(self);
}

reconciler_actor::behavior_type behave(pointer self, reconciler_settings with) {
  auto& s = self->state;
  s.random = self->process().random("controllers/" + with.what.name);
  s.known = cache{with.what.reads};
  s.queue = work_queue{
    work_queue::limits{.lane_keys = with.at_once, .lane_bytes = 2 * actions::most_bytes}};
  s.out.open(*self, {with.api, with.user, with.what.component, with.what.component});
  s.aside = aside_book{self->path()};
  s.with = std::move(with);
  s.ticked = steady(self) - s.with.what.every; // the first tick is due
  follow_kinds(self);
  subscribe(self);
  arm(self);
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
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

reconciler_actor spawn_reconciler(const kernel::place& at, reconciler_settings with) {
  return kernel::spawn<reconciler_actor, reconciler_state>(at, behave, std::move(with));
}

} // namespace troupe::control

// From a key's plan to its writes, and what follows when they succeed or fail.
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/questions.hpp"
#include "actors/controllers/shell/reconciling.hpp"
#include "actors/controllers/shell/recount.hpp"
#include "actors/controllers/shell/subject.hpp"

#include <algorithm>

namespace troupe::control::reconciling {
namespace {

constexpr duration after_doubt = 5s;   // before a key whose write's outcome is unknown is planned
constexpr duration when_behind = 20ms; // before the cache is compared with the API again
constexpr duration after_creating = 25ms; // what is new changes several times in a row
constexpr duration longest_rest = 2s;     // after writes that were refused, or very large
constexpr duration api_is_behind = 25ms;  // one write took longer
constexpr duration longest_lull = 500ms;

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
  bool first = false;       // its next write is the first for a new object
  instant began{};
  std::optional<failure> failed;
  std::optional<failure> held_back; // why the plan was cut: it fails after its last step
  cause_id planned = kernel::trace::current_cause();
};
using performance_ptr = std::shared_ptr<performance>;

void go_on(pointer self, const performance_ptr& p);

/// A write that sums up pods: the next one says all that it says.
bool is_summary(const step& one) {
  const auto* change = std::get_if<patch>(&one.what);
  if (change == nullptr)
    return false;
  const auto& kind = change->at.of;
  return kind == of::endpoints || kind == of::endpoint_slices
         || (change->subresource == "status"
             && (kind == of::replica_sets || kind == of::deployments));
}

void finish(pointer self, const performance_ptr& p) {
  auto& s = self->state;
  // The slower the API is, the more changes go into one summary.
  if (auto took = steady(self) - p->began;
      took > api_is_behind && p->steps.size() == 1 && is_summary(p->steps.front()))
    s.lulls[p->key] = steady(self) + std::min(3 * took, longest_lull);
  s.awaited.performed(p->key);
  if (!p->failed)
    p->failed = std::move(p->held_back);
  // A change ends the pause after a failure, but not this rest, which leaves the API to others.
  if (auto now = steady(self); p->large || (p->failed && is_lasting(*p->failed)))
    s.gathers[p->key] =
      std::max(s.gathers[p->key], now + std::min(3 * (now - p->began), longest_rest));
  if (p->failed) {
    note_cause(s.causes[p->key], p->planned); // a deadline that passed does not lead there
    note_cause(s.causes[p->key]);
  }
  if (!p->failed) {
    s.trouble.erase(p->key);
    s.refused.end(p->key);
    s.queue.done(p->key);
  } else if (p->failed->reason == reason::timeout) {
    s.confirmed.erase(p->key); // whatever it creates next is counted anew
    s.queue.done(p->key);
    s.queue.add_at(p->key, steady(self) + after_doubt);
  } else {
    if (is_lasting(*p->failed))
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
    if (s.refused.note(p->key, what.what, *failed, steady(self)))
      subscribe(self);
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
      s.out.send(
        std::move(*request), bytes,
        [self, p, &what](const result<client::called>& r) { answered(self, p, what, r); },
        std::exchange(p->first, false));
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
  p->first = s.queue.haste_of(key) == haste::created;
  p->held_back = hold_back(s, key, plan);
  if (plan.full())
    s.queue.add(key); // for the rest; forgotten if this part fails
  s.queue.holds(key, plan.bytes());
  p->steps = steps_of(self, key, std::move(plan));
  if (p->steps.empty() && !p->held_back) {
    s.trouble.erase(key);
    s.refused.end(key);
    s.queue.done(key);
    return;
  }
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
  auto compare = [self, key, which,
                  planned = kernel::trace::current_cause()](const result<client::called>& answer) {
    auto& h = self->state;
    note_cause(h.causes[key], planned);
    note_cause(h.causes[key]);
    auto from = answer ? trusted_from(h.known, *which, answer->answer) : std::nullopt;
    if (from) {
      h.awaited.expect(key, which->of, *from, steady(self));
      h.confirmed.insert(key);
    }
    h.queue.postpone(key, steady(self) + (from ? duration{} : when_behind));
    pump(self);
  };
  s.out.send(request_for(*which), 0, std::move(compare), s.queue.haste_of(key) == haste::created);
  return true;
}

} // namespace

void carry_out(pointer self, const std::string& key, actions plan) {
  if (!must_count(self, key, plan))
    perform(self, key, std::move(plan));
}

/// The last one alone will not do: that is often the echo of the controller's own write.
void note_cause(std::vector<cause_id>& of_key, cause_id now) {
  constexpr std::size_t most = 16;
  if (raw(now) == 0 || (!of_key.empty() && of_key.back() == now))
    return;
  if (of_key.size() == most)
    of_key.erase(of_key.begin());
  of_key.push_back(now);
}

void note_plan_fault(reconciler_state& s, const std::string& key, const std::string& why) {
  auto who = subject_of(s.with.what, s.known, key);
  s.aside.note('/' + key, who.of, who.object.get(), why);
}

} // namespace troupe::control::reconciling

#include "actors/controllers/name_space/emptier.hpp"

#include "actors/controllers/aggregated/follower.hpp"
#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/controllers/name_space/agenda.hpp"
#include "actors/controllers/name_space/census.hpp"
#include "actors/controllers/name_space/plan.hpp"
#include "actors/controllers/shell/doomed.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>
#include <deque>

namespace troupe::name_space {
namespace {

constexpr duration pause = 1s;
constexpr duration census_lasts = 1min;  // a kind that was not served may be so again
constexpr std::size_t lists_at_once = 4; // of one round

/// What is kept of a namespace from round to round.
struct progress {
  std::string uid;
  census_ptr counted{};            // null: not yet
  std::vector<std::size_t> left{}; // its kinds that may still have objects here
  instant count_again{};
  bool counting = false;
  bool begun = false;
  std::vector<std::string> failed{}; // deletions of the round before
};

/// One namespace in one round: list, plan, perform.
struct round {
  std::string name;
  std::shared_ptr<progress> of;
  census_ptr counted;
  std::deque<std::size_t> to_list;
  std::size_t under_way = 0;
  observed seen;
  std::int64_t pods = 0;
  std::deque<control::action> to_do;
  bool over = false; // also when it threw: answers that come later are dropped
};
using round_ptr = std::shared_ptr<round>;

struct emptier_state {
  emptier_state() = default;
  emptier_settings with;
  control::doomed_objects doomed{[](const api::object&) { return true; }};
  std::map<std::string, std::shared_ptr<progress>> spaces;
  std::set<std::string> uncounted; // new ones, for the next census
  bool counting = false;
  bool counting_again = false;
  std::shared_ptr<std::map<std::string, custom_kind>> custom =
    std::make_shared<std::map<std::string, custom_kind>>();
  agenda due;
  bool starting = false;
  control::guard guard;
};
using pointer = kernel::self_ptr<emptier_actor, emptier_state>;

void start_rounds(pointer self);

/// `thrown`: its namespace is set aside.
void finish(pointer self, const round_ptr& r, const std::optional<std::string>& thrown = {}) {
  auto& s = self->state;
  r->over = true;
  s.due.done(r->name, r->pods, !std::exchange(r->of->begun, true), client::steady(self));
  if (auto of = s.doomed.find(r->name))
    thrown ? s.guard.set_aside(control::of::namespaces, *of, *thrown) : s.guard.resume(*of);
  start_rounds(self);
}

void run_step(pointer self, const round_ptr& r, const std::function<void()>& step) {
  if (auto why = r->over ? std::nullopt : control::thrown_by(step); why && !r->over)
    finish(self, r, why);
}

void call(pointer self, const round_ptr& r, api::request what, aggregated::hearer then) {
  if (!self->fence())
    return; // the actor is about to end
  aggregated::asker_of(self)(std::move(what),
                             [self, r, then = std::move(then)](const result<shared_bytes>& answer) {
                               run_step(self, r, [&] { then(answer); });
                             });
}

void perform(pointer self, const round_ptr& r) {
  while (!r->to_do.empty()) {
    auto request = control::request_of(r->to_do.front());
    r->to_do.pop_front();
    if (!request)
      continue;
    auto what = request->resource;
    call(self, r, std::move(*request), [self, r, what](const result<shared_bytes>& done) {
      if (!done && done.error().reason != reason::not_found
          && done.error().reason != reason::conflict)
        r->of->failed.push_back(what + ": " + done.error().message);
      perform(self, r);
    });
    return;
  }
  finish(self, r);
}

void decide(pointer self, const round_ptr& r) {
  auto of = self->state.doomed.find(r->name);
  if (!of || of->meta.uid != r->of->uid)
    return finish(self, r);
  auto ns = views::name_space::from(*of);
  if (!ns)
    throw std::runtime_error{ns.error().message};
  auto& o = r->seen;
  for (auto& said : std::exchange(r->of->failed, {}))
    o.failures.push_back(std::move(said));
  // Answers come in any order, and conditions that differ are written again.
  std::ranges::sort(o.contents, {}, &content::of);
  std::ranges::sort(o.failures);
  o.now = self->now();
  o.ns = std::move(*ns);
  auto orders = plan(o);
  r->to_do.assign(orders.begin(), orders.end());
  perform(self, r);
}

void note_list(round& r, std::size_t which, const result<shared_bytes>& listed) {
  const auto& kind = r.counted->kinds[which];
  if (!listed && kind.elsewhere
      && (listed.error().reason == reason::not_found
          || listed.error().reason == reason::method_not_allowed))
    return;
  auto page = listed ? aggregated::read_page(**listed) : result<aggregated::page>{listed.error()};
  if (!page) {
    r.seen.failures.push_back("listing " + kind.of.plural + ": " + page.error().message);
    r.of->count_again = {}; // the kind may be gone
    return;
  }
  content c{.of = kind.of};
  for (const auto& o : page->objects) {
    ++c.objects;
    c.untouched += o->meta.deleted ? 0 : 1;
    for (const auto& f : o->meta.finalizers)
      ++c.finalizers[f];
    if (kind.one_by_one && !o->meta.deleted)
      c.one_by_one.push_back(o->meta.name);
  }
  if (kind.of == control::of::pods)
    r.pods = c.objects;
  if (c.objects > 0)
    r.seen.contents.push_back(std::move(c));
  else if (!kind.elsewhere && r.of->counted == r.counted)
    std::erase(r.of->left, which);
}

/// Pods are listed first and alone: while there are any, nothing else is deleted.
void list_on(pointer self, const round_ptr& r) {
  while (r->pods == 0 && r->under_way < lists_at_once && !r->to_list.empty()) {
    auto which = r->to_list.front();
    r->to_list.pop_front();
    ++r->under_way;
    const auto& of = r->counted->kinds[which].of;
    call(self, r, list_of(of, r->name), [self, r, which](const result<shared_bytes>& listed) {
      --r->under_way;
      note_list(*r, which, listed);
      list_on(self, r);
    });
    if (of == control::of::pods)
      return;
  }
  if (r->under_way == 0)
    decide(self, r);
}

void start_round(pointer self, const std::string& name) {
  auto& s = self->state;
  auto at = s.spaces.find(name);
  if (at == s.spaces.end() || !at->second->counted) // gone, or another of that name
    return s.due.done(name, 0, false, client::steady(self));
  auto r = std::make_shared<round>();
  r->name = name;
  r->of = at->second;
  r->counted = r->of->counted;
  r->seen.failures = r->counted->failures;
  r->seen.undiscovered = r->counted->undiscovered;
  for (auto which : r->of->left)
    if (r->counted->kinds[which].of == control::of::pods)
      r->to_list.push_front(which);
    else
      r->to_list.push_back(which);
  run_step(self, r, [&] { list_on(self, r); });
}

void start_rounds(pointer self) {
  auto& s = self->state;
  if (!self->fence() || std::exchange(s.starting, true)) // a round may end at once
    return;
  while (auto name = s.due.next(client::steady(self)))
    start_round(self, *name);
  s.starting = false;
}

/// Takes a census for these. `running` is true meanwhile.
void count(pointer self, const std::set<std::string>& names, bool emptier_state::*running) {
  auto& s = self->state;
  std::map<std::string, std::shared_ptr<progress>> all;
  for (const auto& name : names)
    all.emplace(name, s.spaces.at(name)).first->second->counting = true;
  s.*running = true;
  auto then = [self, running, all = std::move(all)](const census_ptr& found) {
    auto& h = self->state;
    h.*running = false;
    const bool whole = found->failures.empty() && found->undiscovered.empty();
    for (const auto& [name, of] : all) {
      if (!std::exchange(of->counted, found))
        h.due.add(name, false);
      of->left = found->kinds_in(name);
      of->count_again = whole ? client::steady(self) + census_lasts : instant{};
      of->counting = false;
    }
    start_rounds(self);
    if (!h.counting && !h.uncounted.empty() && self->fence())
      count(self, std::exchange(h.uncounted, {}), &emptier_state::counting);
  };
  take_census({aggregated::asker_of(self), s.with.catalog, s.custom, names}, std::move(then));
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  auto told = s.doomed.learn(news);
  if (news.whole)
    for (const auto& [name, of] : s.spaces)
      told.gone.push_back(name);
  for (const auto& name : told.gone)
    if (!s.doomed.find(name)) {
      s.spaces.erase(name);
      s.uncounted.erase(name);
    }
  for (const auto& name : told.changed)
    if (auto now = s.doomed.find(name))
      if (auto& of = s.spaces[name]; !of || of->uid != now->meta.uid) {
        of = std::make_shared<progress>(progress{.uid = now->meta.uid});
        s.uncounted.insert(name);
      }
  if (!s.counting && !s.uncounted.empty() && self->fence())
    count(self, std::exchange(s.uncounted, {}), &emptier_state::counting);
}

void look_at_all(pointer self) {
  auto& s = self->state;
  std::set<std::string> stale;
  for (const auto& [name, of] : s.spaces) {
    if (!of->counted || s.guard.rests(*s.doomed.find(name)))
      continue;
    s.due.add(name, of->begun);
    if (!of->counting && of->count_again <= client::steady(self))
      stale.insert(name);
  }
  if (!stale.empty() && !s.counting_again && self->fence())
    count(self, stale, &emptier_state::counting_again);
  start_rounds(self);
}

emptier_actor::behavior_type behave(pointer self, emptier_settings with) {
  self->state.guard.open(*self, {with.api, with.user, "namespace-controller"});
  self->state.with = std::move(with);
  self->state.doomed.keep_subscribed(self, self->state.with.namespaces);
  self->after(pause, go_on{});
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const go_on&) {
      self->after(pause, go_on{});
      self->state.doomed.keep_subscribed(self, self->state.with.namespaces);
      self->state.guard.keep_only(
        [self](const auto& o) { return self->state.doomed.find(o.name); });
      self->state.guard.report();
      look_at_all(self);
    },
  };
}

} // namespace

emptier_actor spawn_emptier(const kernel::place& at, emptier_settings with) {
  return kernel::spawn<emptier_actor, emptier_state>(at, behave, std::move(with));
}

} // namespace troupe::name_space

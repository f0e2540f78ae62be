#include "actors/controllers/endpoint_sync/confirmer.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/endpoint_sync/roll_call.hpp"
#include "actors/controllers/endpoint_sync/waits.hpp"

namespace troupe::endpoint_sync {
namespace {

constexpr duration after_failure = 200ms; // before that node is asked again

struct timer {
  using local_only = void;
  std::function<void()> run;
};
using confirmer_interface = confirmer_actor::extend<proto::tell<timer>>;

struct confirmer_state {
  confirmer_state() = default;
  confirmer_settings with;
  control::cache known{{control::of::services, control::of::endpoint_slices}};
  revision services_told{};
  revision slices_told{};
  waits open;
  std::map<waits::id, kernel::promise<rules_progress>> askers;
  roll_call nodes;
  bool young = true; // living nodes may still be dialling
};
using pointer = kernel::self_ptr<confirmer_interface, confirmer_state>;

void advance(pointer self);

void call(pointer self, const roll_call::call& which) {
  auto take = [self, which](revision applied) {
    self->state.nodes.answered(which, applied, client::steady(self));
    advance(self);
  };
  self
    ->ask(self->state.with.rules_of({which.node, kernel::role::node}), confirm_rules{which.upto},
          2 * answer_within)
    .then([self, take](const result<rules_applied>& r) {
      if (r)
        take(r->upto);
      else if (r.error().reason == reason::not_found) // a released node
        take(every_revision);
      else
        self->after(after_failure, timer{[take] { take({}); }});
    });
}

void answer(confirmer_state& s, waits::id which, rules_progress what) {
  s.askers.extract(which).mapped().answer(std::move(what));
  s.open.remove(which);
}

void advance(pointer self) {
  auto& s = self->state;
  if (s.known.complete())
    s.open.look(s.known, s.services_told);
  s.known.take_faults(); // the endpoint controllers report them
  for (const auto& one : s.nodes.calls(s.open.wanted(), client::steady(self)))
    call(self, one);
  while (const auto which = s.open.next_done(s.young ? revision{} : s.nodes.confirmed())) {
    const auto needs = s.open.needs(*which).value_or(revision{});
    answer(s, *which, {true, needs == revision{}, s.nodes.late(needs)});
  }
}

void give_progress(confirmer_state& s, waits::id which) {
  if (!s.askers.contains(which))
    return;
  const auto needs = s.open.needs(which);
  auto missing = needs ? s.nodes.awaited(*needs) : s.open.lacks(which);
  answer(s, which, {.missing = missing.empty() ? "a master that has just started" : missing});
}

kernel::reply<rules_progress> await(pointer self, const await_rules& question) {
  auto& s = self->state;
  if (!s.young && !s.nodes.has_rules())
    return rules_progress{.done = true, .needless = true};
  const auto which = s.open.add(question);
  const auto later = s.askers[which] = self->promise<rules_progress>();
  advance(self);
  if (s.askers.contains(which))
    self->after(answer_within, timer{[self, which] { give_progress(self->state, which); }});
  return later;
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  const bool of_services = news.resource == control::of::services.plural;
  auto note = [&](const auto& of, const auto& now, const auto& before) {
    s.open.note(s.known, of, now, before);
  };
  // What came before the informer had our request for snapshots is asked for again.
  const bool taken =
    news.step
    && s.known.adopt(of_services ? control::of::services : control::of::endpoint_slices, *news.step,
                     news.whole, note);
  (of_services ? s.services_told : s.slices_told) = taken ? news.upto : revision{};
  advance(self);
}

void subscribe(pointer self) {
  const auto& s = self->state;
  const auto me = caf::actor_cast<client::informed_actor>(self);
  self->tell(s.with.services, client::inform{me, s.services_told, true});
  self->tell(s.with.slices, client::inform{me, s.slices_told, true});
  self->after(client::inform_every, timer{[self] { subscribe(self); }});
}

void lose_link(pointer self, const std::string& node) {
  self->after(back_within, timer{[self, which = self->state.nodes.unlinked(node)] {
                self->state.nodes.forget(which);
                advance(self);
              }});
}

confirmer_interface::behavior_type behave(pointer self, confirmer_settings with) {
  auto& s = self->state;
  s.nodes = roll_call{with.limit};
  s.with = std::move(with);
  subscribe(self);
  s.with.follow_links();
  self->after(back_within, timer{[self] {
                self->state.young = false;
                advance(self);
              }});
  return {
    [self](const await_rules& m) { return await(self, m); },
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const kernel::link_up& m) {
      if (m.peer.role == kernel::role::node)
        call(self, self->state.nodes.linked(m.peer.name));
    },
    [self](const kernel::link_down& m) {
      if (m.peer.role == kernel::role::node)
        lose_link(self, m.peer.name);
    },
    [](const timer& m) { m.run(); },
  };
}

} // namespace

confirmer_actor spawn_confirmer(const kernel::place& at, confirmer_settings with) {
  return kernel::spawn<confirmer_interface, confirmer_state>(at, behave, std::move(with));
}

void register_types(kernel::message_types& types) {
  types.add<confirm_rules>("rules.confirm");
  types.add<rules_applied>("rules.applied");
  types.add<await_rules>("rules.await");
  types.add<rules_progress>("rules.progress");
}

} // namespace troupe::endpoint_sync

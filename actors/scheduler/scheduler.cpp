#include "actors/scheduler/scheduler.hpp"

#include "actors/kernel/actor.hpp"

#include <array>

namespace troupe::scheduler {
namespace {

constexpr duration wait_most = 1s; // a decide is answered after this, decisions or not

enum kind : std::size_t {
  nodes,
  pods,
  namespaces,
  budgets,
  claims,
  volumes,
  classes,
  csi_drivers,
  csi_nodes,
  capacities,
  kinds,
};

/// All objects of a kind, as the informer tells of them.
struct followed {
  std::map<std::string, api::object_ptr> known; // by namespace/name, to feed a fresh picture
  revision told{};
  bool whole = false;
};

struct scheduler_state {
  scheduler_state() = default;
  scheduler_settings with;
  std::unique_ptr<scheduler::core> core;
  std::array<followed, kinds> all;
  std::optional<kernel::promise<decided>> asker;
  std::size_t most = 0;
  instant asked{};
  instant subscribed{};
  std::optional<instant> armed;
};
using pointer = kernel::self_ptr<scheduler_actor, scheduler_state>;

std::string key_of(const api::object& o) { return o.meta.ns + '/' + o.meta.name; }

// -- news -----------------------------------------------------------------------

/// Calls `put` with what the object says, if it can be read.
template <class View, class F> void read(const api::object& o, F put) {
  if (auto v = View::from(o))
    put(std::move(*v));
}

template <class View> void put_storage(core& c, const api::object& o, instant now) {
  read<View>(o, [&](const auto& v) { c.put_storage(v, now); });
}

struct source {
  std::string_view resource;
  client::informer_actor scheduler_settings::*from;
  void (*put)(core&, const api::object&, instant now);
  void (*drop)(core&, const api::object&, instant now);
};

/// By kind.
const std::array<source, kinds> sources{{
  {"nodes", &scheduler_settings::nodes,
   [](core& c, const api::object& o, instant now) {
     read<views::node_supply>(o, [&](const auto& v) { c.put_node(v, now); });
   },
   [](core& c, const api::object& o, instant) { c.drop_node(o.meta.name); }},
  {"pods", &scheduler_settings::pods,
   [](core& c, const api::object& o, instant now) {
     read<views::pod_demand>(o, [&](const auto& v) { c.put_pod(v, now); });
   },
   [](core& c, const api::object& o, instant now) { c.drop_pod(o.meta.uid, now); }},
  {"namespaces", &scheduler_settings::namespaces,
   [](core& c, const api::object& o, instant now) {
     c.put_namespace(o.meta.name, o.meta.labels, now);
   },
   [](core&, const api::object&, instant) {}},
  {"poddisruptionbudgets", &scheduler_settings::budgets,
   [](core& c, const api::object& o, instant) {
     read<views::disruption_budget>(o, [&](auto v) { c.put_budget(std::move(v)); });
   },
   [](core& c, const api::object& o, instant) { c.drop_budget(o.meta.ns, o.meta.name); }},
  {"persistentvolumeclaims", &scheduler_settings::claims,
   [](core& c, const api::object& o, instant now) {
     read<views::claim>(o, [&](const auto& v) { c.put_claim(v, now); });
   },
   [](core& c, const api::object& o, instant) { c.drop_claim(o.meta.ns, o.meta.name); }},
  {"persistentvolumes", &scheduler_settings::volumes, put_storage<views::volume>,
   [](core& c, const api::object& o, instant) { c.drop_volume(o.meta.name); }},
  {"storageclasses", &scheduler_settings::storage_classes, put_storage<views::storage_class>,
   [](core& c, const api::object& o, instant) { c.drop_storage_class(o.meta.name); }},
  {"csidrivers", &scheduler_settings::csi_drivers, put_storage<views::csi_driver>,
   [](core& c, const api::object& o, instant now) {
     c.put_storage(views::csi_driver{.name = o.meta.name}, now);
   }},
  {"csinodes", &scheduler_settings::csi_nodes, put_storage<views::csi_node>,
   [](core& c, const api::object& o, instant now) {
     c.put_storage(views::csi_node{.name = o.meta.name, .most_volumes = {}}, now);
   }},
  {"csistoragecapacities", &scheduler_settings::capacities, put_storage<views::storage_capacity>,
   [](core& c, const api::object& o, instant now) {
     c.put_storage(views::storage_capacity{o.meta.uid, {}, {}, 0}, now);
   }},
}};

/// Keeps what is known and hands on what differs.
void take(pointer self, kind of, const client::informed::news& news) {
  auto& s = self->state;
  auto& known = s.all[of].known;
  auto put = [&](const api::object& o) { sources[of].put(*s.core, o, self->now()); };
  auto drop = [&](const api::object& o) { sources[of].drop(*s.core, o, self->now()); };
  if (news.whole) {
    std::map<std::string, api::object_ptr> now;
    for (const auto& e : news.events)
      now.emplace(key_of(*e.of), e.of);
    for (const auto& [key, o] : known)
      if (auto at = now.find(key); at == now.end() || at->second->meta.uid != o->meta.uid)
        drop(*o);
    known = std::move(now);
    for (const auto& [key, o] : known)
      put(*o);
    return;
  }
  for (const auto& e : news.events) {
    auto key = key_of(*e.of);
    auto at = known.find(key);
    if (e.what == api::event::kind::deleted) {
      if (at != known.end()) {
        drop(*at->second);
        known.erase(at);
      }
      continue;
    }
    if (at != known.end() && at->second->meta.uid != e.of->meta.uid)
      drop(*at->second);
    known[key] = e.of;
    put(*e.of);
  }
}

void make_core(pointer self) {
  auto& s = self->state;
  auto with = s.with.core;
  with.seed = self->process().random("scheduler")();
  s.core = std::make_unique<scheduler::core>(std::move(with));
}

/// The picture has interned much that no longer exists: a fresh one.
void renew(pointer self) {
  auto& s = self->state;
  make_core(self);
  for (auto of : {csi_drivers, csi_nodes, capacities, classes, volumes, claims, namespaces, budgets,
                  nodes, pods})
    for (const auto& [key, o] : s.all[of].known)
      sources[of].put(*s.core, *o, self->now());
}

// -- decisions ------------------------------------------------------------------

void answer_if_any(pointer self) {
  auto& s = self->state;
  if (!s.asker)
    return;
  std::vector<decision> all;
  // Pods would be bound to the wrong nodes by whoever knows only a part.
  if (std::all_of(s.all.begin(), s.all.end(), [](const followed& f) { return f.whole; }))
    all = s.core->decide(s.most, self->now());
  if (all.empty() && self->now() - s.asked < wait_most)
    return;
  const auto& known = s.all[pods].known;
  for (const auto& d : all) // it may have waited: for the binder, for a node, for a leader
    if (auto pod = known.find(d.pod.ns + '/' + d.pod.name); pod != known.end())
      kernel::trace::also_caused_by(pod->second->cause);
  auto to = std::move(*s.asker);
  s.asker.reset();
  to.answer(decided{std::move(all)});
}

void arm(pointer self) {
  auto& s = self->state;
  auto now = self->now();
  auto at = now + wait_most;
  if (auto next = s.core->next(); next && s.asker)
    at = std::min(at, std::max(*next, now + 1ms));
  if (s.armed && *s.armed <= at) // also one that is due: it waits in the mailbox
    return;
  s.armed = at;
  self->after(at - now, look{at});
}

void learn(pointer self, const client::informed::news& news) {
  auto at = std::find_if(sources.begin(), sources.end(),
                         [&](const source& from) { return from.resource == news.resource; });
  if (at == sources.end())
    return;
  auto of = static_cast<kind>(at - sources.begin());
  take(self, of, news);
  auto& known = self->state.all[of];
  known.told = news.upto;
  known.whole = known.whole || news.whole;
  answer_if_any(self);
  arm(self);
}

void subscribe(pointer self) {
  auto& s = self->state;
  s.subscribed = self->now();
  for (std::size_t i = 0; i < kinds; ++i)
    self->tell(s.with.*sources[i].from, client::inform{self, s.all[i].told});
}

reasons_by_node_answer reasons_of(pointer self, const std::string& uid) {
  reasons_by_node_answer out;
  for (auto& [node, reasons] : self->state.core->why(uid))
    out.nodes.push_back({std::move(node), std::move(reasons)});
  return out;
}

scheduler_actor::behavior_type behave(pointer self, scheduler_settings with) {
  self->state.with = std::move(with);
  make_core(self);
  subscribe(self);
  arm(self);
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const begin&) -> kernel::reply<kernel::done> {
      self->state.asker.reset();
      self->state.core->forget_assumed(self->now());
      return kernel::done{};
    },
    [self](const decide& m) -> kernel::reply<decided> {
      auto& s = self->state;
      auto later = self->promise<decided>();
      s.asker = later;
      s.most = m.most;
      s.asked = self->now();
      if (s.core->worn_out())
        renew(self);
      answer_if_any(self);
      arm(self);
      return later;
    },
    [self](const unbound& m) {
      for (const auto& uid : m.uids)
        self->state.core->bind_failed(uid, self->now());
      arm(self);
    },
    [self](const why_not& m) -> kernel::reply<reasons_by_node_answer> {
      return reasons_of(self, m.uid);
    },
    [self](const look& m) {
      if (self->state.armed != m.due)
        return; // an earlier one was armed since, and arms the next
      self->state.armed.reset();
      if (self->now() - self->state.subscribed >= client::inform_every)
        subscribe(self);
      answer_if_any(self);
      arm(self);
    },
  };
}

} // namespace

scheduler_actor spawn_scheduler(const kernel::place& at, scheduler_settings with) {
  return kernel::spawn<scheduler_actor, scheduler_state>(at.with_mailbox(8192), behave,
                                                         std::move(with));
}

} // namespace troupe::scheduler

#include "actors/scheduler/scheduler.hpp"

#include "actors/client/shelf.hpp"
#include "actors/client/steady.hpp"
#include "actors/controllers/node_terms.hpp"
#include "actors/controllers/shell/set_aside.hpp"
#include "actors/kernel/actor.hpp"
#include "config/api/peek.hpp"

#include <array>

namespace troupe::scheduler {
namespace {

constexpr duration wait_most = 1s; // a decide is answered after this, decisions or not
constexpr std::size_t most_host_ports = 16'384; // of one pod: each is compared with those in use
// The picture keeps traces of pods that are gone. It is made anew when large pods have left
// more bytes behind than both of these allow: the work of that grows with the number of pods.
constexpr std::size_t large_pod_bytes = std::size_t{32} << 10;
constexpr std::size_t most_left_bytes = std::size_t{2} << 20;
constexpr std::size_t most_left_bytes_per_pod = 1024;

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
  std::map<std::string, client::packed_object> known; // by namespace/name, to feed a fresh picture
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
  control::aside_book aside; // by uid
  bool damaged = false;      // the core threw: it is not used before it is made anew
  std::size_t left_bytes = 0;
};
using pointer = kernel::self_ptr<scheduler_actor, scheduler_state>;

std::string key_of(const api::object& o) { return o.meta.ns + '/' + o.meta.name; }

// -- news -----------------------------------------------------------------------

/// Thrown for an object that never reached the core, which is therefore unharmed.
struct unfit : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Calls `put` with what the object says, if it can be read.
template <class View, class F> void read(const api::object& o, F put) {
  result<View> v = failure{};
  if (auto why = control::thrown_by([&] { v = View::from(o); }))
    throw unfit(*why);
  if (v)
    put(std::move(*v));
}

/// A pod beyond the limits is not scheduled. If it has a node already, its requests count there.
void put_within_limits(core& c, views::pod_demand d, instant now) {
  auto why = control::thrown_by([&] { control::check_pod_terms(d); });
  if (d.host_ports.size() > most_host_ports)
    why = "it has " + std::to_string(d.host_ports.size()) + " host ports, and the limit is "
          + std::to_string(most_host_ports);
  if (why && d.node.empty() && !d.meta.deleted && c.serves(d.scheduler)) {
    c.drop_pod(d.meta.uid, now);
    throw unfit(*why);
  }
  if (why) {
    for (auto* terms :
         {&d.affinity, &d.anti_affinity, &d.preferred_affinity, &d.preferred_anti_affinity})
      terms->resize(std::min(terms->size(), control::most_pod_terms));
    d.spread.clear();
    d.host_ports.resize(std::min(d.host_ports.size(), most_host_ports));
  }
  c.put_pod(d, now);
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
     read<views::pod_demand>(o, [&](auto v) { put_within_limits(c, std::move(v), now); });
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

void set_aside(scheduler_state& s, kind of, const api::object& o, const std::string& why) {
  s.aside.note(o.meta.uid, {"", "", std::string{sources[of].resource}}, &o, why);
}

/// Hands an object to the core, unless this version of it is set aside.
void feed(pointer self, kind of, const api::object& o) {
  auto& s = self->state;
  if (s.damaged || s.aside.holds(o.meta.uid, o.meta.version))
    return;
  try {
    sources[of].put(*s.core, o, client::steady(self));
    s.aside.end(o.meta.uid, &o);
  } catch (const unfit& e) {
    set_aside(s, of, o, e.what());
  } catch (const std::exception& e) {
    set_aside(s, of, o, e.what());
    s.damaged = true;
  }
}

void note_left(scheduler_state& s, kind of, const api::object& was) {
  if (of == pods && was.body->size() > large_pod_bytes)
    s.left_bytes += was.body->size();
}

void withdraw(pointer self, kind of, const api::object& o) {
  auto& s = self->state;
  s.aside.end(o.meta.uid, nullptr);
  note_left(s, of, o);
  if (!s.damaged && control::thrown_by([&] { sources[of].drop(*s.core, o, client::steady(self)); }))
    s.damaged = true; // the next core never hears of it
}

/// Whether a bound pod that was never resized has merely reported how it runs.
bool only_reports(const api::object& now, const api::object& before) {
  if (now.meta.uid != before.meta.uid || now.meta.generation != 1 || before.meta.generation != 1
      || now.meta.deleted != before.meta.deleted || now.meta.labels != before.meta.labels
      || now.meta.owners != before.meta.owners)
    return false;
  auto goes_on = [](const api::object& pod) {
    auto phase = api::peek_text(*pod.body, {"status", "phase"});
    return phase == "Pending" || phase == "Running";
  };
  return !api::peek_text(*before.body, {"spec", "nodeName"}).empty() && goes_on(now)
         && goes_on(before);
}

/// Keeps what is known and hands on what differs.
void take(pointer self, kind of, const client::informed::news& news) {
  auto& s = self->state;
  auto& known = s.all[of].known;
  auto put = [&](const api::object& o) { feed(self, of, o); };
  auto drop = [&](const api::object& o) { withdraw(self, of, o); };
  if (news.whole) {
    std::map<std::string, api::object_ptr> now;
    for (const auto& e : news.events)
      now.emplace(key_of(*e.of), e.of);
    for (const auto& [key, packed] : std::exchange(known, {})) {
      auto was = packed.unpack();
      if (auto at = now.find(key); at == now.end() || at->second->meta.uid != was->meta.uid)
        drop(*was);
    }
    for (const auto& [key, o] : now) {
      known.emplace_hint(known.end(), key, *o);
      put(*o);
    }
    return;
  }
  for (const auto& e : news.events) {
    auto key = key_of(*e.of);
    auto at = known.find(key);
    auto was = at != known.end() ? at->second.unpack() : nullptr;
    if (e.what == api::event::kind::deleted) {
      if (was) {
        drop(*was);
        known.erase(at);
      }
      continue;
    }
    if (was && was->meta.uid != e.of->meta.uid)
      drop(*was);
    else if (was
             && (was->meta.generation != e.of->meta.generation
                 || was->meta.labels != e.of->meta.labels))
      note_left(s, of, *was);
    known[key] = client::packed_object{*e.of};
    if (of != pods || !was || s.aside.holds(e.of->meta.uid) || !only_reports(*e.of, *was))
      put(*e.of);
  }
}

void make_core(pointer self) {
  auto& s = self->state;
  auto with = s.with.core;
  with.seed = self->process().random("scheduler")();
  s.core = std::make_unique<scheduler::core>(std::move(with));
}

/// A fresh core when the old one threw, or has interned much that no longer exists.
void renew_if_due(pointer self) {
  auto& s = self->state;
  auto most_left = std::max(most_left_bytes, s.all[pods].known.size() * most_left_bytes_per_pod);
  while (s.damaged || s.left_bytes > most_left || s.core->worn_out()) {
    s.damaged = false; // if this pass throws again, it has set one more object aside
    s.left_bytes = 0;
    make_core(self);
    for (auto of : {csi_drivers, csi_nodes, capacities, classes, volumes, claims, namespaces,
                    budgets, nodes, pods})
      for (const auto& [key, o] : s.all[of].known)
        feed(self, of, *o.unpack());
  }
}

// -- decisions ------------------------------------------------------------------

/// None if the core throws: the pod that it had in hand is set aside, and the others are decided
/// again by the next core.
std::vector<decision> decisions(pointer self) {
  auto& s = self->state;
  try {
    return s.core->decide(s.most, client::steady(self));
  } catch (const std::exception& e) {
    const auto& pod = s.core->in_hand();
    if (!pod)
      throw; // no object is to blame
    set_aside(s, pods, *s.all[pods].known.at(pod->ns + '/' + pod->name).unpack(), e.what());
    s.damaged = true;
    return {};
  }
}

void answer_if_any(pointer self) {
  auto& s = self->state;
  if (!s.asker)
    return;
  std::vector<decision> all;
  // Pods would be bound to the wrong nodes by whoever knows only a part.
  if (!s.damaged && std::ranges::all_of(s.all, &followed::whole))
    all = decisions(self);
  if (all.empty() && client::steady(self) - s.asked < wait_most)
    return;
  const auto& known = s.all[pods].known;
  auto weigh = [&](pod_ref& p) {
    auto found = known.find(p.ns + '/' + p.name);
    if (found != known.end())
      p.bytes = found->second.body->size();
    return found;
  };
  for (auto& d : all) {
    // It may have waited: for the binder, for a node, for a leader.
    if (auto pod = weigh(d.pod); pod != known.end())
      kernel::trace::also_caused_by(pod->second.cause);
    for (auto& victim : d.victims)
      weigh(victim);
  }
  auto to = std::move(*s.asker);
  s.asker.reset();
  to.answer(decided{std::move(all), s.aside.take(client::steady(self))});
}

void arm(pointer self) {
  auto& s = self->state;
  auto now = client::steady(self);
  auto at = now + wait_most;
  if (auto next = s.core->next(); next && s.asker && !s.damaged)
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
  s.subscribed = client::steady(self);
  for (std::size_t i = 0; i < kinds; ++i)
    self->tell(s.with.*sources[i].from, client::inform{self, s.all[i].told});
}

reasons_by_node_answer reasons_of(pointer self, const std::string& uid) {
  reasons_by_node_answer out;
  if (self->state.damaged)
    return out;
  for (auto& [node, reasons] : self->state.core->why(uid))
    out.nodes.push_back({std::move(node), std::move(reasons)});
  return out;
}

scheduler_actor::behavior_type behave(pointer self, scheduler_settings with) {
  self->state.with = std::move(with);
  self->state.aside = control::aside_book{self->path()};
  make_core(self);
  subscribe(self);
  arm(self);
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const begin&) -> kernel::reply<kernel::done> {
      self->state.asker.reset();
      self->state.aside.repeat();
      renew_if_due(self);
      self->state.core->forget_assumed(client::steady(self));
      return kernel::done{};
    },
    [self](const decide& m) -> kernel::reply<decided> {
      auto& s = self->state;
      auto later = self->promise<decided>();
      s.asker = later;
      s.most = m.most;
      s.asked = client::steady(self);
      renew_if_due(self);
      answer_if_any(self);
      arm(self);
      return later;
    },
    [self](const unbound& m) {
      for (const auto& uid : m.uids)
        if (!self->state.damaged)
          self->state.core->bind_failed(uid, client::steady(self));
      arm(self);
    },
    [self](const why_not& m) -> kernel::reply<reasons_by_node_answer> {
      return reasons_of(self, m.uid);
    },
    [self](const look& m) {
      if (self->state.armed != m.due)
        return; // an earlier one was armed since, and arms the next
      self->state.armed.reset();
      if (client::steady(self) - self->state.subscribed >= client::inform_every)
        subscribe(self);
      renew_if_due(self); // also on a master that does not lead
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

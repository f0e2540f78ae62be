#include "actors/kubelet/manager.hpp"

#include "actors/kubelet/manager_state.hpp"
#include "config/base/effort.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace troupe::kubelet {

namespace managing {

namespace {

constexpr auto list_deadline = 10s;
constexpr duration orphans_every = 30s; // while there is a reason to look
constexpr duration late_work = 10min;   // so long a job that was given up may leave something
constexpr duration clock_jump = 5s;
constexpr duration attend_deadline = 24h;

/// Or, when it comes from the API, the mirror of one.
bool is_static(const api::object& of) {
  return of.meta.annotations.contains("kubernetes.io/config.mirror");
}

bool is_ending(const entry& e) { return e.end || e.gone || e.object->meta.deleted; }

/// The worker of a pod that is set aside hears nothing of it, until it is to end.
void show_pod(pointer self, const entry& e) {
  if (!e.deaths.aside())
    return self->tell(e.worker.handle(), pod_is{e.object});
  if (!is_ending(e))
    return;
  self->tell(e.worker.handle(),
             e.end.value_or(end_pod{"SetAside", "The pod was deleted while it was set aside."}));
  self->tell(e.worker.handle(), pod_is{stripped(*e.object)});
}

/// All there is to tell a worker; said again to each incarnation.
void brief(pointer self, const entry& e) {
  if (!e.object)
    return;
  if (e.end)
    self->tell(e.worker.handle(), *e.end);
  show_pod(self, e);
  if (e.gone)
    self->tell(e.worker.handle(), pod_is_gone{});
}

void note_about(pointer self, const entry& e, bool warning, std::string reason, std::string text) {
  const auto& meta = e.object->meta;
  self->tell(
    self->state.with.workers->recorder,
    happened{"Pod", meta.ns, meta.name, meta.uid, {}, warning, std::move(reason), std::move(text)});
}

/// Orphans are looked for at the next housekeeping, and for `lasts` from now.
void suspect_orphans(pointer self, duration lasts) {
  auto& s = self->state;
  s.orphans_at = self->monotonic();
  s.orphans_until = std::max(s.orphans_until, s.orphans_at + lasts);
}

void greet(pointer self, const worker_started& m) {
  auto found = self->state.pods.find(m.uid);
  if (found == self->state.pods.end())
    return;
  auto& e = found->second;
  if (!m.last_death.empty())
    suspect_orphans(self, late_work);
  if (e.object && !m.last_death.empty() && e.deaths.died(self->monotonic())) {
    self->state.resting.insert(m.uid);
    note_about(self, e, true, "SetAside", aside_message(m.path, m.last_death));
  }
  brief(self, e);
}

/// One that is ending stays as its worker knows it.
void resume_rested(pointer self) {
  std::erase_if(self->state.resting, [self](const std::string& uid) {
    auto found = self->state.pods.find(uid);
    if (found == self->state.pods.end() || is_ending(found->second))
      return true;
    if (!found->second.deaths.resume(self->monotonic()))
      return false;
    note_about(self, found->second, false, "Resumed", "The node tries the pod again");
    brief(self, found->second);
    return true;
  });
}

void take(pointer self, const api::object_ptr& of) {
  auto& s = self->state;
  const auto& uid = of->meta.uid;
  auto at = s.pods.find(uid);
  if (at == s.pods.end()) {
    at = s.pods.emplace(uid, entry{kernel::stable<worker_actor>(self->place().process), of}).first;
    s.names.emplace(of->meta.name, uid);
    if (is_static(*of))
      s.statics.insert(uid);
    return judge(self, at->second);
  }
  at->second.object = of;
  if (has_ended(*of)) {
    release_room(self, uid);
    release_devices(self, uid);
  }
  if (!at->second.child.empty())
    show_pod(self, at->second);
}

void forget(pointer self, const std::string& uid) {
  auto& s = self->state;
  auto its = s.pods.extract(uid);
  if (its.empty())
    return;
  const auto& e = its.mapped();
  if (!e.child.empty())
    self->tell(s.with.pods, kernel::remove_child{e.child});
  if (e.object)
    s.names.erase({e.object->meta.name, uid});
  s.statics.erase(uid);
  self->tell(s.with.workers->references, referenced::use_only{{s.with.workers->node->name, uid}});
  release_room(self, uid);
  release_devices(self, uid);
}

void drop(pointer self, const std::string& uid) {
  auto found = self->state.pods.find(uid);
  if (found == self->state.pods.end() || found->second.gone)
    return;
  if (found->second.child.empty())
    return forget(self, uid);
  found->second.gone = true;
  release_room(self, uid);
  self->tell(found->second.worker.handle(), pod_is_gone{});
}

void evict(pointer self, const evict_pod& m) {
  auto found = self->state.pods.find(m.uid);
  if (found == self->state.pods.end())
    return;
  auto& e = found->second;
  if (!e.end)
    e.end = m.how;
  e.end->grace = m.how.grace;
  self->tell(e.worker.handle(), *e.end);
  if (e.deaths.aside())
    show_pod(self, e);
}

found_pods pods_like(const manager_state& s, const find_pods& m) {
  found_pods out;
  for (auto at = s.names.lower_bound({m.name, {}});
       at != s.names.end() && (m.name.empty() || at->first == m.name); ++at)
    if (const auto& of = s.pods.at(at->second).object; m.ns.empty() || m.ns == of->meta.ns)
      out.all.push_back(of);
  return out;
}

void adopt_orphans(pointer self, const runtime::inventory& there, std::set<std::string> uids) {
  auto& s = self->state;
  for (const auto& sandbox : there.sandboxes)
    uids.insert(sandbox.pod.uid);
  for (const auto& container : there.containers) {
    uids.insert(container.pod_uid);
    if (container.state == runtime::container_state::running && !s.pods.contains(container.pod_uid))
      s.device_users.insert(container.pod_uid);
  }
  if (const auto& driver = s.with.workers->disk_driver)
    uids.merge(driver->held().pods);
  for (const auto& uid : uids) {
    if (s.pods.contains(uid))
      continue;
    entry orphan{.worker = kernel::stable<worker_actor>(self->place().process), .gone = true};
    add_worker(self, uid, s.pods.emplace(uid, std::move(orphan)).first->second);
  }
  s.orphans_known = true;
  show_device_users(self);
}

/// What runs or is left of pods that nobody knows: gets a worker that ends it.
void look_for_orphans(pointer self) {
  const auto& with = *self->state.with.workers;
  auto job = [machine = with.host, root = with.node->pods_root] {
    auto uids = machine->pods_in(root);
    return result<std::set<std::string>>{std::set<std::string>(uids.begin(), uids.end())};
  };
  kernel::run(*self, *with.files, job, list_deadline)
    .then([self](const result<std::set<std::string>>& on_disk) {
      self->ask(self->state.with.workers->engine, engine::list{}, list_deadline)
        .then([self, on_disk](const result<engine::listed>& r) {
          if (!r || !on_disk)
            self->state.orphans_at =
              std::min(self->state.orphans_at, self->monotonic() + orphans_every);
          else if (self->state.pods_known && self->state.statics_known)
            adopt_orphans(self, r->all, *on_disk);
        });
    });
}

/// A file that comes back has its old uid: its pod is taken when the last of the old one is gone.
void learn_statics(pointer self, const client::informed::news& whole) {
  auto& s = self->state;
  auto vanished = s.statics;
  for (const auto& event : whole.events) {
    auto known = s.pods.find(event.of->meta.uid);
    const auto* old = known == s.pods.end() ? nullptr : &known->second;
    if (old && (old->gone || (old->object->meta.deleted && !event.of->meta.deleted)))
      continue;
    vanished.erase(event.of->meta.uid);
    if (!old || old->object != event.of)
      take(self, event.of);
  }
  for (const auto& uid : vanished)
    drop(self, uid);
  if (!std::exchange(s.statics_known, true) && s.pods_known)
    look_for_orphans(self);
}

/// New pods come last: who has left or ended makes room for them, and who runs keeps its own.
void learn_all_pods(pointer self, const std::vector<api::event>& all) {
  auto& s = self->state;
  std::set<std::string> vanished;
  for (const auto& [uid, e] : s.pods)
    if (e.object && !is_static(*e.object))
      vanished.insert(uid);
  for (const auto& event : all)
    vanished.erase(event.of->meta.uid);
  for (const auto& uid : vanished)
    drop(self, uid);
  for (auto admitted : {true, false})
    for (const auto& event : all)
      if (!is_static(*event.of) && was_admitted(*event.of) == admitted)
        take(self, event.of);
  if (!std::exchange(s.pods_known, true))
    look_for_orphans(self);
}

void learn_pods(pointer self, const client::informed::news& news) {
  self->state.pods_told = news.upto;
  if (news.whole)
    return learn_all_pods(self, news.events);
  for (const auto& event : news.events) {
    if (event.of && is_static(*event.of))
      continue;
    if (event.what == api::event::kind::deleted)
      drop(self, event.of->meta.uid);
    else if (event.what == api::event::kind::added || event.what == api::event::kind::modified)
      take(self, event.of);
  }
}

void learn_services(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.services.apply(news.events, news.whole);
  s.services_told = news.upto;
  s.with.workers->services->set(s.services);
  if (std::exchange(s.services_known, true))
    return;
  for (const auto& early : std::exchange(s.early, {}))
    learn_pods(self, *early.what);
}

void learn(pointer self, const client::informed& m) {
  auto& s = self->state;
  if (m.what->resource == "services")
    learn_services(self, *m.what);
  else if (m.what->resource == "staticpods")
    learn_statics(self, *m.what);
  else if (s.services_known)
    learn_pods(self, *m.what);
  else if (m.what->whole)
    s.early = {m};
  else
    s.early.push_back(m);
}

void subscribe(pointer self) {
  auto& s = self->state;
  self->tell(s.with.pod_informer, client::inform{self, s.pods_told});
  self->tell(s.with.static_informer, client::inform{self});
  if (s.with.service_informer)
    self->tell(s.with.service_informer, client::inform{self, s.services_told});
  self->tell(s.with.workers->engine, engine::listen{self});
}

template <class Message> void tell_workers(pointer self) {
  effort::visited(self->state.pods.size());
  for (const auto& [uid, e] : self->state.pods)
    if (!e.child.empty())
      self->tell(e.worker.handle(), Message{});
}

void attend_keeper(pointer self, bool first) {
  auto& s = self->state;
  s.attends = true;
  self
    ->ask(s.with.workers->references, referenced::attend{s.with.workers->node->name, first},
          attend_deadline)
    .then([self](const result<kernel::done>&) { self->state.attends = false; });
}

/// Workers' deadlines are times of day, and their timers are not.
void follow_clock(pointer self) {
  const duration offset = self->now().time_since_epoch() - self->monotonic();
  if (std::chrono::abs(offset - std::exchange(self->state.clock_offset, offset)) > clock_jump)
    tell_workers<look_again>(self);
}

void keep_house(pointer self) {
  auto& s = self->state;
  subscribe(self);
  resume_rested(self);
  follow_clock(self);
  if (!s.attends) {
    attend_keeper(self, false);
    tell_workers<references_changed>(self);
  }
  if (auto now = self->monotonic(); s.pods_known && (!s.orphans_known || now >= s.orphans_at)) {
    s.orphans_at = now < s.orphans_until ? now + orphans_every : duration::max();
    look_for_orphans(self);
  }
  self->after(s.with.housekeeping, housekeeping{});
}

void pass_on(pointer self, const engine::pod_changed& m) {
  auto& s = self->state;
  if (m.uid.empty()) { // the engine is new
    suspect_orphans(self, orphans_every);
    tell_workers<look_again>(self);
  } else if (auto found = s.pods.find(m.uid); found != s.pods.end()) {
    self->tell(found->second.worker.handle(), look_again{});
  } else if (s.orphans_known) {
    suspect_orphans(self, late_work);
    // If nothing is left of the pod, this makes the engine forget it.
    self->ask(s.with.workers->engine, engine::inspect{m.uid}, list_deadline)
      .then([](const result<engine::inspected>&) {});
  }
}

manager_actor::behavior_type manager(pointer self, const manager_settings& with) {
  self->state.with = with;
  self->state.services_known = !with.service_informer;
  self->state.statics_known = !with.static_informer;
  attend_keeper(self, true);
  follow_clock(self);
  suspect_orphans(self, orphans_every);
  subscribe(self);
  self->after(with.housekeeping, housekeeping{});
  return {
    [self](const client::informed& m) { learn(self, m); },
    [self](const engine::pod_changed& m) { pass_on(self, m); },
    [self](const worker_started& m) { greet(self, m); },
    [self](const pod_finished& m) { forget(self, m.uid); },
    [self](const find_pods& m) -> kernel::reply<found_pods> { return pods_like(self->state, m); },
    [self](const evict_pod& m) { evict(self, m); },
    [self](const ask_room& m) -> kernel::reply<room_answer> { return resize(self, m); },
    [self](const workers_lost&) {
      for (auto& [uid, e] : self->state.pods)
        if (!e.child.empty())
          add_worker(self, uid, e);
    },
    [self](const housekeeping&) { keep_house(self); },
    [self](const node_unread&) { read_node(self); },
  };
}

} // namespace

void add_worker(pointer self, const std::string& uid, entry& e) {
  const auto& s = self->state;
  auto with = s.with.workers;
  if (s.statics.contains(uid) || s.device_users.contains(uid)) {
    auto own = std::make_shared<worker_settings>(*with);
    if (s.statics.contains(uid))
      own->api = s.with.static_api;
    own->equip = s.with.equip;
    with = std::move(own);
  }
  auto orphan = !e.object;
  if (e.child.empty())
    e.child = (orphan ? "orphan" : e.object->meta.ns + "." + e.object->meta.name) + "." + uid;
  auto spawn = [with, uid, orphan](const kernel::place& at) {
    return spawn_worker(at, with, uid, orphan);
  };
  self->tell(s.with.pods,
             kernel::add_child{{e.child, kernel::restart::on_failure, spawn, e.worker.slot()}});
}

} // namespace managing

sentinel_actor spawn_sentinel(const kernel::place& at, const manager_actor& of) {
  return kernel::spawn<sentinel_actor, kernel::stateless>(
    at, [of](kernel::self_ptr<sentinel_actor, kernel::stateless> self) {
      self->tell(of, workers_lost{});
      return sentinel_actor::behavior_type{[](const workers_lost&) {}};
    });
}

manager_actor spawn_manager(const kernel::place& at, manager_settings with) {
  return kernel::spawn<manager_actor, managing::manager_state>(at, managing::manager,
                                                               std::move(with));
}

} // namespace troupe::kubelet

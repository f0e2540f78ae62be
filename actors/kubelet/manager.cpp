#include "actors/kubelet/manager.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/service.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace troupe::kubelet {

namespace {

constexpr auto list_deadline = 10s;
constexpr auto read_node_again = 1s;
constexpr std::uint32_t orphan_rounds = 15; // of housekeeping between looks for orphans

/// One pod of this node.
struct entry {
  kernel::stable<worker_actor> worker;
  api::object_ptr object; // null: an orphan
  pod view;               // for admission
  bool gone = false;      // the API has forgotten it
  bool judged = false;    // it has a worker, to run or to refuse it
  std::optional<refusal> refused;
};

struct manager_state {
  manager_state() = default;
  manager_settings with;
  std::map<std::string, entry> pods; // by uid
  std::map<std::string, service> services;
  revision pods_told{};
  revision services_told{};
  std::map<std::string, std::string> labels; // of the Node, as last read
  bool reading_node = false;
  std::vector<std::string> unjudged; // pods that wait for the next reading, by uid
  bool pods_known = false;
  bool statics_known = false;
  bool services_known = false;
  std::uint32_t rounds = 0;            // of housekeeping
  std::vector<client::informed> early; // news of pods from before the services were known
};
using pointer = kernel::self_ptr<manager_actor, manager_state>;

std::string child_name(const std::string& uid, const api::object_ptr& of) {
  return of ? of->meta.ns + "." + of->meta.name + "." + uid : "orphan." + uid;
}

bool is_over(const api::object& of) {
  auto phase = api::peek_text(*of.body, {"status", "phase"});
  return phase == "Succeeded" || phase == "Failed";
}

/// Or, when it comes from the API, the mirror of one.
bool is_static(const api::object& of) {
  return of.meta.annotations.contains("kubernetes.io/config.mirror");
}

void add_worker(pointer self, const std::string& uid, const entry& e) {
  auto with = self->state.with.workers;
  if (e.object && is_static(*e.object)) {
    auto own = std::make_shared<worker_settings>(*with);
    own->api = self->state.with.static_api;
    with = std::move(own);
  }
  auto orphan = !e.object;
  self->tell(self->state.with.pods,
             kernel::add_child{
               {.name = child_name(uid, e.object),
                .restart = kernel::restart::on_failure,
                .spawn = [with, uid, orphan](
                           const kernel::place& at) { return spawn_worker(at, with, uid, orphan); },
                .slot = e.worker.slot()}});
}

/// All there is to tell a worker; said again to each incarnation.
void brief(pointer self, const entry& e) {
  if (!e.object)
    return;
  if (e.refused)
    self->tell(e.worker.handle(), end_pod{e.refused->reason, e.refused->message});
  self->tell(e.worker.handle(), pod_is{e.object});
  if (e.gone)
    self->tell(e.worker.handle(), pod_is_gone{});
}

std::optional<refusal> admit(pointer self, const entry& asked, const api::object& of) {
  auto started = !api::peek_text(*of.body, {"status", "startTime"}).empty();
  if (started || of.meta.deleted || is_over(of))
    return std::nullopt; // it was admitted before this kubelet's time
  if (auto why = forbidden(asked.view, *self->state.with.workers->node))
    return refusal{why->reason, why->message};
  std::vector<const pod*> others;
  for (const auto& [uid, e] : self->state.pods)
    if (&e != &asked && e.object && !e.gone && !e.refused && !is_over(*e.object))
      others.push_back(&e.view);
  const auto& with = self->state.with;
  return refuse(asked.view, others, with.allocatable, with.max_pods, self->state.labels);
}

void decide(pointer self, const std::string& uid, entry& e, std::optional<refusal> refused) {
  e.judged = true;
  e.refused = std::move(refused);
  add_worker(self, uid, e);
}

/// The Node decides on its labels, which others change at any time: it is read afresh before a pod
/// is refused for them.
void read_node(pointer self) {
  auto& s = self->state;
  if (s.unjudged.empty() || std::exchange(s.reading_node, true))
    return;
  const auto& node = s.with.workers->node->name;
  self
    ->ask(s.with.workers->api, client::call{get_request(node_user(node), {"", "nodes", {}, node})},
          client::call_deadline)
    .then([self, uids = std::exchange(s.unjudged, {})](const result<client::called>& r) {
      auto& state = self->state;
      state.reading_node = false;
      auto read = r && !failure_in(r->answer) && r->answer.body
                    ? api::parse_object(r->answer.body, r->answer.version)
                    : result<api::object>(failure{.reason = reason::unavailable, .message = {}});
      if (!read) {
        state.unjudged.insert(state.unjudged.end(), uids.begin(), uids.end());
        return self->after(read_node_again, node_unread{});
      }
      state.labels = {read->meta.labels.begin(), read->meta.labels.end()};
      for (const auto& uid : uids)
        if (auto found = state.pods.find(uid); found != state.pods.end())
          decide(self, uid, found->second, admit(self, found->second, *found->second.object));
      read_node(self);
    });
}

void judge(pointer self, const std::string& uid, entry& e) {
  auto refused = admit(self, e, *e.object);
  if (!refused || refused->reason != "NodeAffinity")
    return decide(self, uid, e, std::move(refused));
  self->state.unjudged.push_back(uid);
  read_node(self);
}

void take(pointer self, const api::object_ptr& of) {
  auto& s = self->state;
  auto [at, fresh] =
    s.pods.try_emplace(of->meta.uid, entry{kernel::stable<worker_actor>(self->place().process)});
  auto& e = at->second;
  e.object = of;
  if (auto view = read_pod(*of))
    e.view = std::move(*view);
  if (fresh)
    judge(self, of->meta.uid, e);
  else if (e.judged)
    self->tell(e.worker.handle(), pod_is{of});
}

void drop(pointer self, const std::string& uid) {
  auto found = self->state.pods.find(uid);
  if (found == self->state.pods.end() || found->second.gone)
    return;
  if (!found->second.judged) {
    self->state.pods.erase(found);
    return;
  }
  found->second.gone = true;
  self->tell(found->second.worker.handle(), pod_is_gone{});
}

/// What runs of pods that nobody knows: gets a worker that ends it.
void look_for_orphans(pointer self) {
  self->ask(self->state.with.workers->engine, engine::list{}, list_deadline)
    .then([self](const result<engine::listed>& r) {
      auto& s = self->state;
      if (!r || !s.pods_known || !s.statics_known)
        return;
      std::set<std::string> uids;
      for (const auto& sandbox : r->all.sandboxes)
        uids.insert(sandbox.pod.uid);
      for (const auto& container : r->all.containers)
        uids.insert(container.pod_uid);
      if (const auto& driver = s.with.workers->disk_driver)
        uids.merge(driver->held().pods);
      for (const auto& uid : uids) {
        auto [at, fresh] =
          s.pods.try_emplace(uid, entry{kernel::stable<worker_actor>(self->place().process)});
        if (!fresh)
          continue;
        at->second.gone = true;
        at->second.judged = true;
        add_worker(self, uid, at->second);
      }
    });
}

void drop_vanished(pointer self, const std::set<std::string>& present, bool of_statics) {
  std::vector<std::string> vanished;
  for (const auto& [uid, e] : self->state.pods)
    if (e.object && is_static(*e.object) == of_statics && !present.contains(uid))
      vanished.push_back(uid);
  for (const auto& uid : vanished)
    drop(self, uid);
}

/// A file that comes back has its old uid: its pod is taken when the last of the old one is gone.
void learn_statics(pointer self, const client::informed::news& whole) {
  auto& s = self->state;
  std::set<std::string> present;
  for (const auto& event : whole.events) {
    auto known = s.pods.find(event.of->meta.uid);
    const auto* old = known == s.pods.end() ? nullptr : &known->second;
    if (old && (old->gone || (old->object->meta.deleted && !event.of->meta.deleted)))
      continue;
    present.insert(event.of->meta.uid);
    if (!old || old->object != event.of)
      take(self, event.of);
  }
  drop_vanished(self, present, true);
  if (!std::exchange(s.statics_known, true) && s.pods_known)
    look_for_orphans(self);
}

void learn_pods(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  std::set<std::string> present;
  for (const auto& event : news.events) {
    if (event.of && is_static(*event.of))
      continue;
    if (event.what == api::event::kind::deleted) {
      drop(self, event.of->meta.uid);
    } else if (event.what == api::event::kind::added || event.what == api::event::kind::modified) {
      present.insert(event.of->meta.uid);
      take(self, event.of);
    }
  }
  s.pods_told = news.upto;
  if (!news.whole)
    return;
  drop_vanished(self, present, false);
  auto first = !std::exchange(s.pods_known, true);
  if (first)
    look_for_orphans(self);
}

std::optional<service> service_of(const api::object& of) {
  auto view = views::service::from(of);
  if (!view)
    return std::nullopt;
  service out{of.meta.ns, of.meta.name, view->cluster_ip, {}};
  for (const auto& port : view->ports)
    out.ports.push_back({port.name, port.protocol, static_cast<std::int32_t>(port.port)});
  return out;
}

void learn_services(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  if (news.whole)
    s.services.clear();
  for (const auto& event : news.events) {
    if (!event.of)
      continue;
    auto key = event.of->meta.ns + "/" + event.of->meta.name;
    auto made = event.what == api::event::kind::deleted ? std::nullopt : service_of(*event.of);
    if (made)
      s.services[key] = std::move(*made);
    else
      s.services.erase(key);
  }
  s.services_told = news.upto;
  auto list = std::make_shared<std::vector<service>>();
  for (const auto& [key, one] : s.services)
    list->push_back(one);
  s.with.workers->services->write(std::move(list));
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

manager_actor::behavior_type manager(pointer self, const manager_settings& with) {
  self->state.with = with;
  self->state.services_known = !with.service_informer;
  self->state.statics_known = !with.static_informer;
  subscribe(self);
  self->after(client::inform_every, housekeeping{});
  return {
    [self](const client::informed& m) { learn(self, m); },
    [self](const engine::pod_changed& m) {
      for (auto& [uid, e] : self->state.pods)
        if (m.uid.empty() || m.uid == uid)
          self->tell(e.worker.handle(), look_again{});
    },
    [self](const worker_started& m) {
      auto found = self->state.pods.find(m.uid);
      if (found != self->state.pods.end())
        brief(self, found->second);
    },
    [self](const pod_finished& m) {
      auto found = self->state.pods.find(m.uid);
      if (found == self->state.pods.end())
        return;
      auto name = child_name(m.uid, found->second.object);
      self->tell(self->state.with.pods, kernel::remove_child{name});
      self->state.pods.erase(found);
    },
    [self](const find_pods& m) -> kernel::reply<found_pods> {
      found_pods out;
      for (const auto& [uid, e] : self->state.pods)
        if (e.object && (m.ns.empty() || m.ns == e.object->meta.ns)
            && (m.name.empty() || m.name == e.object->meta.name))
          out.all.push_back(e.object);
      return out;
    },
    [self](const evict_pod& m) {
      auto found = self->state.pods.find(m.uid);
      if (found != self->state.pods.end())
        self->tell(found->second.worker.handle(), end_pod{"Evicted", m.message});
    },
    [self](const workers_lost&) {
      for (const auto& [uid, e] : self->state.pods)
        if (e.judged)
          add_worker(self, uid, e);
    },
    [self](const housekeeping&) {
      subscribe(self);
      if (self->state.pods_known && ++self->state.rounds % orphan_rounds == 0)
        look_for_orphans(self);
      self->after(client::inform_every, housekeeping{});
    },
    [self](const node_unread&) { read_node(self); },
  };
}

} // namespace

sentinel_actor spawn_sentinel(const kernel::place& at, const manager_actor& of) {
  return kernel::spawn<sentinel_actor, kernel::stateless>(
    at, [of](kernel::self_ptr<sentinel_actor, kernel::stateless> self) {
      self->tell(of, workers_lost{});
      return sentinel_actor::behavior_type{[](const workers_lost&) {}};
    });
}

manager_actor spawn_manager(const kernel::place& at, manager_settings with) {
  return kernel::spawn<manager_actor, manager_state>(at, manager, std::move(with));
}

} // namespace troupe::kubelet

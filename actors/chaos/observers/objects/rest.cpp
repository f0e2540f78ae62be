#include "actors/chaos/observers/objects/rest.hpp"

#include "config/base/ip_range.hpp"

#include <algorithm>

namespace troupe::chaos::objects {
namespace {

trouble trouble_of(const seen& o, std::string text) {
  return {.uid = o.meta.uid, .text = std::move(text), .object = o.address()};
}

bool is_own_finalizer(const std::string& name) {
  return name == "orphan" || name == "foregroundDeletion"
         || name == "batch.kubernetes.io/job-tracking";
}

/// False also when its kind is not watched.
bool is_gone(const store& all, const std::string& ns, const api::owner& owner) {
  for (const auto& row : kind_rows())
    if (row.name == owner.kind && row.version == owner.api_version) {
      const auto* found = all.find(row.kind, row.kind == kind::node ? "" : ns, owner.name);
      return found == nullptr || found->meta.uid != owner.uid;
    }
  return false;
}

} // namespace

bool settled(const seen& workload) {
  const auto& w = workload.workload();
  return !workload.meta.deleted && w.observed_generation >= workload.meta.generation
         && w.pods == w.replicas && w.ready == w.replicas
         && (!w.updates || w.updated == w.replicas);
}

std::string state_of(const seen& pod) {
  const auto& p = pod.pod();
  if (p.node.empty())
    return pod.title() + " has no node";
  auto out = pod.title() + " on " + p.node;
  if (pod.meta.deleted)
    return out + " is being deleted";
  for (const auto& c : p.containers)
    if (!c.waits.empty())
      return out + " waits: " + c.waits;
  return out + " is " + (p.phase != "Running" ? p.phase : p.ready ? "ready" : "not ready");
}

census::census(const store& all, std::string ns)
    : all_(all), ns_(std::move(ns)), pods_(all.in(kind::pod, ns_)) {
  for (const auto* pod : pods_)
    if (const auto* above = pod->meta.controller())
      owned_[above->uid].push_back(pod);
  for (const auto* set : all.in(kind::replica_set, ns_))
    if (auto above = set->owner(kind::deployment); !above.empty())
      std::ranges::copy(pods_of(*set), std::back_inserter(owned_[above]));
  for (const auto* slice : all.in(kind::endpoint_slice, ns_))
    slices_.emplace(slice->label("kubernetes.io/service-name"), slice);
}

std::vector<const seen*> census::pods_of(const seen& o) const {
  if (o.kind == kind::pod)
    return {&o};
  if (o.kind != kind::service) {
    auto found = owned_.find(o.meta.uid);
    return found == owned_.end() ? std::vector<const seen*>{} : found->second;
  }
  std::vector<const seen*> out;
  if (const auto& selector = o.service().selector; !selector.empty())
    std::ranges::copy_if(pods_, std::back_inserter(out), [&](const seen* pod) {
      return std::ranges::includes(pod->meta.labels, selector);
    });
  return out;
}

std::vector<const views::endpoint*> census::endpoints_of(const seen& service) const {
  std::vector<const views::endpoint*> out;
  for (auto [at, end] = slices_.equal_range(service.meta.name); at != end; ++at)
    for (const auto& e : at->second->endpoints())
      out.push_back(&e);
  return out;
}

std::string census::of_workload(const seen& o) const {
  const auto& w = o.workload();
  std::int64_t active = 0;
  std::int64_t ready = 0;
  const seen* example = nullptr;
  for (const auto* pod : pods_of(o)) {
    active += pod->active() ? 1 : 0;
    ready += pod->serves() ? 1 : 0;
    if (!pod->serves() && !pod->pod().ended() && (example == nullptr || pod->active()))
      example = pod;
  }
  const auto instance = example == nullptr ? "" : "; " + state_of(*example);
  if (o.kind == kind::job)
    return w.finished || ready > 0 ? "" : o.title() + " neither runs nor has ended" + instance;
  if (ready < w.replicas)
    return o.title() + " has " + std::to_string(ready) + " of " + counted(w.replicas, "pod")
           + " ready" + instance;
  if (active > w.replicas)
    return o.title() + " has " + counted(active, "pod") + " and wants " + std::to_string(w.replicas)
           + instance;
  if (w.observed_generation < o.meta.generation)
    return o.title() + " has not acted on its generation " + std::to_string(o.meta.generation);
  if (!settled(o))
    return o.title() + " wants " + counted(w.replicas, "pod") + ", and its status says "
           + std::to_string(w.pods) + ", " + std::to_string(w.ready) + " ready, "
           + std::to_string(w.updated) + " updated";
  return {};
}

std::string census::of_service(const seen& o) const {
  if (o.service().selector.empty() || o.service().lists_unready)
    return {};
  std::map<std::string_view, const seen*> wanted;
  for (const auto* pod : pods_of(o))
    if (pod->serves())
      wanted[pod->meta.name] = pod;
  std::set<std::string_view> listed;
  for (const auto* e : endpoints_of(o)) {
    if (!e->ready || e->target.kind != "Pod")
      continue;
    auto found = wanted.find(e->target.name);
    if (found == wanted.end())
      return o.title() + " leads to pod/" + e->target.name + ", which is not ready";
    if (const auto& ip = found->second->pod().ip;
        ip.empty() || ip == e->address || family_of(ip) != family_of(e->address))
      listed.insert(found->first);
  }
  for (const auto& [name, pod] : wanted)
    if (!listed.contains(name))
      return o.title() + " does not lead to " + pod->title() + ", which is ready";
  return {};
}

std::string census::unrest_of(const seen& o) const {
  if (o.kind == kind::service)
    return of_service(o);
  if (o.kind == kind::pod)
    return o.serves() ? "" : state_of(o);
  return of_workload(o);
}

std::vector<trouble> census::restless() const {
  std::vector<trouble> out;
  for (auto k : {kind::deployment, kind::stateful_set, kind::daemon_set, kind::replica_set,
                 kind::job, kind::pod, kind::service})
    for (const auto* o : all_.in(k, ns_)) {
      const bool has_speaker =
        (k == kind::pod || k == kind::replica_set) && !o->meta.owners.empty();
      const bool may_end = (k == kind::pod && (!o->pod().stays || o->pod().ended()))
                           || (k == kind::job && o->label(step_label).empty());
      if (o->meta.deleted || has_speaker || may_end)
        continue;
      if (auto why = unrest_of(*o); !why.empty())
        out.push_back(trouble_of(*o, std::move(why)));
    }
  return out;
}

std::vector<trouble> census::leftovers(instant now) const {
  std::vector<trouble> out;
  for (const auto& row : kind_rows())
    for (const auto* o : all_.in(row.kind, ns_)) {
      const auto& m = o->meta;
      // A short grace period is waited for, whatever the clock of the master said.
      const bool in_grace = m.deleted && *m.deleted > now && m.grace.value_or(0) > 10;
      if (in_grace || (m.deleted && !std::ranges::all_of(m.finalizers, is_own_finalizer)))
        continue;
      if (m.deleted)
        out.push_back(trouble_of(
          *o, o->title() + " was deleted and is still there"
                + (m.finalizers.empty() ? "" : ", held by the finalizer " + m.finalizers.front())));
      else if (!m.owners.empty() && std::ranges::all_of(m.owners, [&](const auto& x) {
                 return is_gone(all_, ns_, x);
               }))
        out.push_back(trouble_of(*o, o->title() + " is still there, though its owner, the "
                                       + m.owners.front().kind + ' ' + m.owners.front().name
                                       + ", is gone"));
    }
  return out;
}

std::set<std::string> census::crashing(instant now) const {
  auto crashes = [&](const seen* pod) {
    return std::ranges::any_of(pod->pod().containers, [&](const container_facts& c) {
      return c.restarts >= 3 && (!c.running || now - c.started < 1min);
    });
  };
  std::set<std::string> out;
  for (const auto* pod : pods_)
    if (crashes(pod))
      out.insert(pod->meta.uid);
  for (const auto& [uid, pods] : owned_)
    if (std::ranges::any_of(pods, crashes))
      out.emplace(uid);
  return out;
}

std::vector<trouble> restless_nodes(const store& all) {
  std::vector<trouble> out;
  for (const auto& [name, o] : all.of(kind::node))
    if (!o->node().ready)
      out.push_back(trouble_of(*o, o->title() + " is not Ready"));
    else if (o->node().has_taint("node.kubernetes.io/not-ready")
             || o->node().has_taint("node.kubernetes.io/unreachable"))
      out.push_back(trouble_of(*o, o->title() + " is Ready and still tainted as if it were not"));
  return out;
}

} // namespace troupe::chaos::objects

#include "actors/chaos/observers/objects/rollouts.hpp"

#include "actors/chaos/observers/objects/rest.hpp"

#include <charconv>

namespace troupe::chaos::objects {
namespace {

/// The number that its name ends with; 0: none.
std::uint64_t ordinal_in(std::string_view name) {
  std::uint64_t out = 0;
  std::from_chars(name.begin() + (name.rfind('-') + 1), name.end(), out);
  return out;
}

} // namespace

rollout_judge::tally rollout_judge::tally_of(const std::string& uid) const {
  auto found = pods_.find(uid);
  auto out = found == pods_.end() ? tally{} : found->second;
  auto set = sets_.find(uid);
  out.kept = set == sets_.end() ? out.ready : std::min(out.ready, set->second->workload().replicas);
  return out;
}

rollout_judge::tally rollout_judge::sum_of(const family& f) const {
  auto out = tally_of(f.head->meta.uid);
  for (const auto& uid : f.sets) {
    const auto one = tally_of(uid);
    out = {out.active + one.active, out.ready + one.ready, out.kept + one.kept};
  }
  return out;
}

rollout_judge::family* rollout_judge::family_above(const seen& pod) {
  const auto* above = pod.meta.controller();
  if (above == nullptr)
    return nullptr;
  auto found = families_.find(above->uid);
  if (auto set = sets_.find(above->uid); set != sets_.end() && found == families_.end())
    found = families_.find(std::string{set->second->owner(kind::deployment)});
  return found == families_.end() || !found->second.head ? nullptr : &found->second;
}

void rollout_judge::look_for_rest(family& f, instant at) {
  if (blurred_ || !f.head || !settled(*f.head))
    return;
  const auto& w = f.head->workload();
  const auto sum = sum_of(f);
  if (sum.active != w.replicas || sum.kept != w.replicas)
    return;
  // While a pod is replaced, one beyond the size can stand in for it, in the status too.
  const auto n = static_cast<std::uint64_t>(w.replicas);
  if (f.head->kind == kind::stateful_set
      && sum.ordinals != n * static_cast<std::uint64_t>(w.first_ordinal) + n * (n - 1) / 2)
    return;
  for (const auto& uid : f.sets)
    if (!settled(*sets_.at(uid)))
      return;
  f.has = {.known = true,
           .most = w.replicas + w.surge,
           .least = w.replicas - w.unavailable,
           .since = at,
           .rolled = !w.updates}; // an update may be waiting
}

void rollout_judge::judge_removal(const step& s, const family& f, const seen& about, remarks& to) {
  if (!f.has.known || f.has.hurt)
    return;
  ++removals_;
  // Of a Deployment the orders to its ReplicaSets are seen; of others only that a pod was deleted.
  const auto by =
    f.head->kind == kind::deployment ? excuse::faults::none : excuse::faults::deleting_pods;
  if (const auto kept = sum_of(f).kept; kept < f.has.least)
    to.broke(rollouts, s, about,
             "The rollout of " + f.head->title() + " left it " + counted(kept, "ready pod")
               + ", though its maxUnavailable promises " + std::to_string(f.has.least),
             {.by = by, .since = f.has.since, .pod = f.head->meta.name + '-'});
}

void rollout_judge::take_pod(const step& s, const change& c, remarks& to) {
  const auto* above = c.before ? c.before->meta.controller() : nullptr;
  const auto kept_before = above == nullptr ? 0 : tally_of(above->uid).kept;
  for (const auto& [pod, sign] : {std::pair{c.before.get(), -1}, std::pair{c.after.get(), 1}})
    if (const auto* owner = pod == nullptr ? nullptr : pod->meta.controller()) {
      auto& t = pods_[owner->uid];
      t.active += pod->active() ? sign : 0;
      t.ordinals +=
        pod->active() ? static_cast<std::uint64_t>(sign) * ordinal_in(pod->meta.name) : 0;
      t.ready += pod->serves() ? sign : 0;
      if (t.active == 0)
        pods_.erase(owner->uid);
    }
  const auto& o = c.last();
  auto* f = family_above(c.before ? *c.before : o);
  if (f == nullptr)
    return;
  const bool daemons = f->head->kind == kind::daemon_set;
  if (above != nullptr && tally_of(above->uid).kept < kept_before) {
    const bool by_rollout = f->head->kind != kind::deployment && f->has.rolled
                            && (!c.after || o.meta.deleted) && !o.pod().disrupted;
    if (by_rollout)
      judge_removal(s, *f, o, to);
    else
      f->has.hurt = true;
  }
  // A DaemonSet learns its size from the nodes, and replaces an ailing pod beyond its surge.
  const auto surge = f->head->workload().surge;
  if (!c.before && f->has.known && !(daemons && surge > 0 && f->has.hurt)) {
    ++additions_;
    const auto most = daemons ? std::max(f->has.most, std::ssize(nodes_) + surge) : f->has.most;
    if (const auto active = sum_of(*f).active; active > most)
      to.broke(rollouts, s, o,
               "With the pod " + o.meta.name + ", " + f->head->title() + " had "
                 + counted(active, "pod") + ", though its replicas and surge allow "
                 + std::to_string(most));
  }
  look_for_rest(*f, s.at);
}

void rollout_judge::drop_if_empty(const std::string& uid) {
  if (auto found = families_.find(uid);
      found != families_.end() && !found->second.head && found->second.sets.empty())
    families_.erase(found);
}

void rollout_judge::take_set(const step& s, const change& c, remarks& to) {
  const auto& o = c.last();
  const auto& uid = o.meta.uid;
  const auto kept_before = tally_of(uid).kept;
  const std::string was_of{c.before ? c.before->owner(kind::deployment) : ""};
  const std::string is_of{c.after ? o.owner(kind::deployment) : ""};
  if (c.after)
    sets_[uid] = c.after;
  else
    sets_.erase(uid);
  if (!was_of.empty() && was_of != is_of) {
    auto& left = families_[was_of];
    left.sets.erase(uid);
    left.has.shrunk.erase(uid);
    left.has.hurt = left.has.hurt || kept_before > 0;
    drop_if_empty(was_of);
  }
  const bool is_head = c.after && o.meta.controller() == nullptr;
  if (is_head || (c.before && families_.contains(uid)))
    take_head(s, {c.before, is_head ? c.after : nullptr});
  if (is_of.empty())
    return;
  auto& f = families_[is_of];
  f.sets.insert(uid);
  if (c.before && was_of != is_of) // adopted, with all its pods
    f.has.known = false;
  const auto growth = c.before ? o.workload().replicas - c.before->workload().replicas : 0;
  if (growth < 0)
    f.has.shrunk.insert(uid);
  if (growth > 0 && f.has.shrunk.contains(uid)) // its status may still count pods that it gave up
    f.has.hurt = true;
  if (f.head && tally_of(uid).kept < kept_before)
    judge_removal(s, f, o, to);
  look_for_rest(f, s.at);
}

void rollout_judge::take_head(const step& s, const change& c) {
  const auto& o = c.last();
  auto& f = families_[o.meta.uid];
  const auto old = std::exchange(f.head, c.after);
  if (!c.after || o.meta.deleted) {
    f.has.known = false;
    return drop_if_empty(o.meta.uid);
  }
  const auto& w = o.workload();
  if (!c.before)
    f.has = {.known = s.exact, .since = s.at};
  if (old) {
    const auto& was = old->workload();
    // Scaled in the middle of a rollout, each ReplicaSet gets its share, whatever pods it has.
    const bool shared = o.kind == kind::deployment && f.has.rolled && w.replicas != was.replicas;
    if (shared || w.first_ordinal != was.first_ordinal)
      f.has.known = false;
    f.has.rolled = f.has.rolled || w.template_hash != was.template_hash;
    f.has.hurt = f.has.hurt || (o.kind == kind::daemon_set && w.replicas != was.replicas);
  }
  f.has.most = std::max(f.has.most, w.replicas + w.surge);
  f.has.least = std::min(f.has.least, w.replicas - w.unavailable);
  look_for_rest(f, s.at);
}

void rollout_judge::take_node(const change& c) {
  nodes_.insert(c.last().meta.name);
  if (c.before && c.after && c.before->node().taints == c.after->node().taints
      && c.before->meta.labels == c.after->meta.labels)
    return;
  for (auto& [uid, f] : families_)
    f.has.hurt = f.has.hurt || (f.head && f.head->kind == kind::daemon_set);
}

void rollout_judge::take(const step& s, remarks& to) {
  const bool was_blurred = std::exchange(blurred_, !s.exact);
  if (was_blurred != blurred_)
    for (auto& [uid, f] : families_) {
      f.has.known = false;
      look_for_rest(f, s.at);
    }
  for (const auto& c : s.changes) {
    const auto& o = c.last();
    if (o.kind == kind::node)
      take_node(c);
    else if (!of_.contains(o.meta.ns))
      continue;
    else if (o.kind == kind::pod)
      take_pod(s, c, to);
    else if (o.kind == kind::replica_set)
      take_set(s, c, to);
    else if (o.kind == kind::deployment || o.kind == kind::stateful_set
             || o.kind == kind::daemon_set)
      take_head(s, c);
  }
}

} // namespace troupe::chaos::objects

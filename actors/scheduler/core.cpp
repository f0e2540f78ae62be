#include "actors/scheduler/core.hpp"

#include "actors/scheduler/framework/preempt.hpp"

namespace troupe::scheduler {

void core::put_node(const views::node_supply& n, instant now) {
  // node_change and happening have the same bits.
  if (auto changes = picture_.put_node(n); changes != node_same)
    queue_.happened(changes, now);
}

void core::drop_node(std::string_view name) { picture_.drop_node(name); }

void core::put_namespace(const std::string& name, const api::string_map& labels, instant now) {
  picture_.put_namespace(name, labels);
  queue_.happened(some_pod_placed | some_pod_gone, now);
}

void core::put_claim(const views::claim& c, instant now) {
  if (picture_.storage().put(c))
    queue_.happened(some_volume, now);
}

void core::drop_claim(const std::string& ns, const std::string& name) {
  picture_.storage().drop_claim(ns, name);
}

void core::put_pod(const views::pod_demand& d, instant now) {
  const auto* known = picture_.find_pod(d.meta.uid);
  if (d.ended || (d.node.empty() && (d.meta.deleted || d.scheduler != settings_.name))) {
    if (known != nullptr)
      forget(*known, now);
    return;
  }
  if (d.node.empty() && known != nullptr && assumed_.contains(*known)) {
    return; // our own binding is under way
  }
  auto before = known == nullptr ? std::optional<shape_id>{} : picture_.pod(*known).shape;
  bool left = known != nullptr && picture_.pod(*known).terminating;
  auto p = picture_.put_pod(d);
  if (d.node.empty()) {
    if (!before && !d.nominated.empty()) { // room that an earlier scheduler made for it
      picture_.place(p, d.nominated);
      nominated_[p] = picture_.pod(p).node;
    }
    // A mere change of status (our own, saying that it does not fit) is no reason to try again.
    if (!queue_.same(p, d.priority, d.gated) || before != picture_.pod(p).shape)
      queue_.add(p, d.priority, d.meta.created.value_or(instant{}), d.gated, now, workload_of(p));
    return;
  }
  stop_awaiting(p, now);
  assumed_.erase(p);
  nominated_.erase(p);
  queue_.remove(p);
  bool here = picture_.pod(p).node != no_node
              && picture_.text(picture_.rest(picture_.pod(p).node).name) == d.node;
  if (!here) {
    picture_.place(p, d.node);
    queue_.happened(some_pod_placed, now);
  } else if (before != picture_.pod(p).shape) { // it may have shrunk
    queue_.happened(some_pod_gone, now);
  }
  if (d.meta.deleted && !left)
    queue_.happened(some_pod_leaving, now);
}

void core::drop_pod(std::string_view uid, instant now) {
  if (const auto* p = picture_.find_pod(uid))
    forget(*p, now);
}

void core::forget(pod_id p, instant now) {
  queue_.remove(p);
  stop_awaiting(p, now);
  assumed_.erase(p);
  nominated_.erase(p);
  bool held = picture_.pod(p).node != no_node;
  if (auto last = kept_.find(picture_.pod(p).shape);
      last != kept_.end() && picture_.shape_of(last->first).users == 1) {
    recently_.erase(last->second.used);
    kept_.erase(last);
  }
  picture_.drop_pod(p);
  if (held)
    queue_.happened(some_pod_gone, now);
}

void core::bind_failed(std::string_view uid, instant now) {
  const auto* p = picture_.find_pod(uid);
  if (p == nullptr || assumed_.erase(*p) == 0)
    return;
  auto id = *p;
  stop_awaiting(id, now);
  picture_.displace(id);
  // Its attempts are forgotten with its entry; a refused bind is rare and pauses like the first.
  queue_.add(id, picture_.pod(id).priority, picture_.pod(id).created, false, now, workload_of(id));
  queue_.failed(id, now);
  queue_.happened(some_pod_gone, now);
}

void core::forget_assumed(instant now) {
  for (const auto& [p, n] : std::exchange(assumed_, {})) {
    stop_awaiting(p, now);
    picture_.displace(p);
    queue_.add(p, picture_.pod(p).priority, picture_.pod(p).created, false, now, workload_of(p));
  }
}

pod_ref core::ref(pod_id p) const {
  const auto& e = picture_.pod(p);
  return {e.ns, e.name, e.uid};
}

/// The pods of one controller, or those of one namespace that have none.
std::uint64_t core::workload_of(pod_id p) const {
  auto owner = picture_.shape_of(picture_.pod(p).shape).owner;
  return owner != 0 ? owner : std::hash<std::string>{}(ref(p).ns);
}

core::kept_candidates& core::candidates_of(shape_id s) {
  auto at = kept_.find(s);
  if (at != kept_.end()) {
    recently_.splice(recently_.begin(), recently_, at->second.used);
    return at->second;
  }
  if (kept_.size() >= settings_.kept) {
    kept_.erase(recently_.back());
    recently_.pop_back();
  }
  recently_.push_front(s);
  auto& made = kept_[s];
  made.used = recently_.begin();
  return made;
}

/// A pod that names its nodes (of a DaemonSet) is not worth a table of all nodes.
node_id core::pick_named(const shape& s) {
  auto context = make_context(picture_, s, find_eligible(picture_, s));
  node_id best = no_node;
  std::int32_t most = -1;
  for (auto name : s.only_nodes) {
    auto n = picture_.find_node(picture_.text(name));
    if (n == no_node || picture_.columns().live[n] == 0 || !filter(context, n))
      continue;
    if (auto points = score(context, n); points > most) {
      most = points;
      best = n;
    }
  }
  return best;
}

node_id core::pick(pod_id p) {
  auto id = picture_.pod(p).shape;
  const auto& s = picture_.shape_of(id);
  if (auto made_room = nominated_.find(p); made_room != nominated_.end()) {
    auto n = made_room->second;
    picture_.displace(p);
    auto context = make_context(picture_, s, find_eligible(picture_, s));
    if (picture_.columns().live[n] != 0 && filter(context, n))
      return n;
  }
  if (s.names_nodes)
    return pick_named(s);
  if (s.users <= 2 && !kept_.contains(id))
    return sample(make_context(picture_, s, find_eligible(picture_, s)), start_,
                  enough_of(picture_.nodes(), settings_.score_percentage), random_);
  auto& kept = candidates_of(id);
  kept.nodes.refresh(picture_, s);
  return kept.nodes.best(random_);
}

/// Whether somebody less important is on the way out of the node: then the room is coming.
bool core::is_being_freed(pod_id p, node_id n) const {
  const auto& there = picture_.rest(n).placed;
  return picture_.columns().live[n] != 0
         && std::any_of(there.begin(), there.end(), [&](pod_id other) {
              const auto& o = picture_.pod(other);
              return o.terminating && o.priority < picture_.pod(p).priority;
            });
}

/// Chooses who has to go; false: evicting does not help. Who only had room kept loses it at once.
bool core::make_room(pod_id p, const eligibility& e, decision& out) {
  auto found = find_preemption(picture_, p, e, budgets_);
  if (!found)
    return false;
  bool leaving = false;
  for (auto v : found->victims)
    if (nominated_.erase(v) > 0) {
      picture_.displace(v);
      out.lapsed.push_back(ref(v));
    } else if (picture_.pod(v).terminating) {
      leaving = true;
    } else {
      out.victims.push_back(ref(v));
    }
  if (out.victims.empty() && !leaving) {
    settle(p, found->node, out);
    return true;
  }
  out.nominated = picture_.text(picture_.rest(found->node).name);
  nominated_[p] = found->node;
  picture_.place(p, found->node);
  return true;
}

decision core::refuse(pod_id p, instant now) {
  auto id = picture_.pod(p).shape;
  const auto& s = picture_.shape_of(id);
  auto eligible = find_eligible(picture_, s);
  auto& kept = candidates_of(id);
  if (kept.refused_at != picture_.changes()) {
    kept.reason = explain(make_context(picture_, s, eligible));
    kept.refused_at = picture_.changes();
  }
  auto reason = kept.reason;
  decision out{.pod = ref(p),
               .node = {},
               .message = reason.sentence(),
               .nominated = {},
               .victims = {},
               .lapsed = {}};
  if (auto room = nominated_.find(p); room != nominated_.end()) {
    if (is_being_freed(p, room->second)) {
      picture_.place(p, room->second); // it stays its own
      reason.helps |= some_pod_gone;
      queue_.refused(p, reason.helps, now);
      return out;
    }
    nominated_.erase(room);
    out.lapsed.push_back(out.pod);
  }
  auto allowed = picture_.pod(p).preempts;
  if (reason.nodes > 0) {
    if (allowed && reason.hopeless < reason.nodes && make_room(p, eligible, out)) {
      if (!out.node.empty())
        return out;
      std::erase(out.lapsed, out.pod);
      reason.helps |= some_pod_gone;
    } else {
      out.message += " preemption: " + no_preemption(reason, allowed);
    }
  }
  queue_.refused(p, reason.helps, now);
  return out;
}

/// From now on the pod counts there; whoever is told binds it.
void core::settle(pod_id p, node_id n, decision& out) {
  picture_.place(p, n);
  if (nominated_.erase(p) > 0)
    out.lapsed.push_back(out.pod);
  assumed_[p] = n;
  queue_.placed(p);
  out.node = picture_.text(picture_.rest(n).name);
  out.message.clear();
}

std::vector<decision> core::decide(std::size_t most, instant now) {
  std::vector<decision> out;
  look_at_awaited(most, now, out);
  bool placed = false;
  while (out.size() < most) {
    auto p = queue_.pop(now);
    if (!p)
      break;
    in_hand_ = ref(*p);
    if (auto n = pick(*p); n == no_node) {
      out.push_back(refuse(*p, now));
    } else {
      out.push_back(
        {.pod = ref(*p), .node = {}, .message = {}, .nominated = {}, .victims = {}, .lapsed = {}});
      settle(*p, n, out.back());
    }
    if (!out.back().node.empty()) {
      placed = true;
      order_volumes(*p, now, out.back());
    }
  }
  in_hand_.reset();
  if (placed)
    queue_.happened(some_pod_placed, now);
  return out;
}

std::vector<std::pair<std::string, std::vector<std::string>>>
core::why(std::string_view uid) const {
  std::vector<std::pair<std::string, std::vector<std::string>>> out;
  const auto* p = picture_.find_pod(uid);
  if (p == nullptr)
    return out;
  const auto& s = picture_.shape_of(picture_.pod(*p).shape);
  for (const auto& row : reasons_by_node(make_context(picture_, s, find_eligible(picture_, s)))) {
    auto& line =
      out.emplace_back(picture_.text(picture_.rest(row.node).name), std::vector<std::string>{});
    for (const auto& v : row.why)
      line.second.push_back(text_of(picture_, row.node, v));
  }
  return out;
}

} // namespace troupe::scheduler

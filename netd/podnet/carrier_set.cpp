#include "netd/podnet/carrier_set.hpp"

#include "netd/podnet/bgp/speaker.hpp"
#include "netd/podnet/pod_network.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd {

carrier_set::carrier_set(podnet_options options, carrier_kinds kinds) : o_(std::move(options)) {
  for (const auto mode : carried_modes)
    slots_.emplace(mode, slot{.kind = std::move(kinds.at(mode))});
}

result<std::unique_ptr<carrier_set>> carrier_set::open(podnet_options options,
                                                       carrier_kinds kinds) {
  std::unique_ptr<carrier_set> out{new carrier_set{std::move(options), std::move(kinds)}};
  auto& own = out->o_.accepts;
  out->accept(own.mode);
  if (own.mode == pod_mode::routes || out->slots_.at(own.mode).accepted)
    return out;
  auto why = std::exchange(out->slots_.at(own.mode).refusal, {});
  if (own.mode != pod_mode::vxlan || !own.direct)
    return failure{.reason = reason::invalid, .message = std::move(why)};
  out->without_vxlan_ = std::move(why);
  own.mode = pod_mode::routes;
  return out;
}

offer carrier_set::offered() const {
  auto out = o_.accepts;
  for (const auto& [mode, s] : slots_)
    if (!s.accepted)
      out = out.without(mode);
  return out;
}

void carrier_set::accept(pod_mode mode) {
  if (mode == pod_mode::routes || (mode == pod_mode::vxlan && !without_vxlan_.empty()))
    return;
  auto& s = slots_.at(mode);
  if (!s.it && s.refusal.empty()) {
    auto opened = s.kind.open();
    s.it = opened.value_or(nullptr);
    s.refusal = opened ? "" : opened.error().message;
  }
  s.accepted = s.it != nullptr;
}

bool carrier_set::retire(
  const std::function<bool(pod_mode, const std::set<std::string>&)>& needed) {
  constexpr int enough = 3;
  bool changed = false;
  for (auto& [mode, s] : slots_) {
    if (mode == o_.accepts.mode || (!s.accepted && s.refusal.empty()))
      continue;
    std::set<std::string> learned;
    if (auto* speaker = dynamic_cast<bgp_speaker*>(slots_.at(pod_mode::bgp).it.get()))
      learned = speaker->learned().value_or({});
    s.unneeded = needed(mode, learned) ? 0 : s.unneeded + 1;
    if (s.unneeded >= enough) {
      changed |= std::exchange(s.accepted, false);
      s.refusal.clear();
    }
  }
  return changed;
}

void carrier_set::count(pod_mode mode, const carried_node& member, int by) {
  for (const auto& address : member.addresses)
    if (mode == pod_mode::udp || (mode == pod_mode::vxlan && &address == member.addresses.data()))
      guard_.count({mode, address}, by);
}

void carrier_set::note_peers(const podnet_plan& plan) {
  auto let_go = [&](const peer& p) {
    for (const auto mode : p.by)
      slots_.at(mode).leaving.insert(p.name);
  };
  if (plan.whole)
    for (const auto& [subnet, p] : std::exchange(peers_, {}))
      let_go(p);
  for (const auto& [subnet, now] : plan.peers)
    if (const auto before = peers_.extract(subnet))
      let_go(before.mapped());
  for (const auto& [subnet, now] : plan.peers) {
    if (!now)
      continue;
    for (const auto mode : (peers_[subnet] = *now).by) {
      auto& s = slots_.at(mode);
      s.leaving.erase(now->name);
      if (auto& member = s.members[now->name]; member != now->node) {
        count(mode, member, -1);
        count(mode, member = now->node, 1);
        s.coming.insert(now->name);
      }
    }
  }
}

/// BGP also speaks to the site's routers.
bool carrier_set::is_wanted(pod_mode mode) const {
  const auto& s = slots_.at(mode);
  return s.it && !self_.pod_cidrs.empty()
         && (s.members.size() > s.leaving.size()
             || (mode == pod_mode::bgp && (s.accepted || published_.bgp_port != 0)));
}

guard_frame carrier_set::frame() const {
  guard_frame out{o_.accepts.without(pod_mode::bgp), self_.addresses, pod_ranges(o_), o_.bridge};
  for (const auto& [mode, s] : slots_)
    if (!is_wanted(mode) && !s.may_exist)
      out.overlays = out.overlays.without(mode);
  return out;
}

carried_changes carrier_set::no_changes(pod_mode mode) const {
  const auto most = o_.pod_mtu + overhead_of(mode, self_.addresses);
  return {.self = self_, .link_mtu = o_.pod_mtu == 0 ? link_mtu_ : std::min(link_mtu_, most)};
}

result<void> carrier_set::extend(const podnet_plan& plan, bool links_changed) {
  const bool looks = links_changed || plan.whole;
  note_peers(plan);
  self_.pod_cidrs.clear();
  if (plan.self && !plan.yields) {
    self_ = {addresses_of(*plan.self), subnets_of(o_, *plan.self)};
    published_ = plan.self->offers.value_or(offer{});
    if (looks || link_mtu_ == 0)
      link_mtu_ = link_mtu(o_, *plan.self);
  }
  result<void> first;
  for (auto& [mode, s] : slots_) // what an earlier process left goes before its guard does
    if (!s.runs && s.may_exist && !is_wanted(mode)) {
      auto removed = s.kind.remove();
      s.may_exist = !removed;
      keep_first(first, std::move(removed));
    }
  const auto guarded = guard_.commit(frame());
  keep_first(first, guarded);
  for (auto& [mode, s] : slots_) {
    if (!is_wanted(mode) || (!guarded && !s.runs && mode != pod_mode::bgp))
      continue;
    auto changes = no_changes(mode);
    changes.whole = !std::exchange(s.runs, true);
    s.may_exist = true;
    for (const auto& name : std::exchange(s.coming, {}))
      changes.nodes[name] = s.members.at(name);
    if (changes.whole)
      changes.nodes.insert(s.members.begin(), s.members.end());
    if (looks || changes.whole || !changes.nodes.empty())
      keep_first(first, s.it->apply(changes));
  }
  return first;
}

result<void> carrier_set::prune() {
  result<void> first;
  bool any = false;
  for (auto& [mode, s] : slots_) {
    auto changes = no_changes(mode);
    for (const auto& name : std::exchange(s.leaving, {})) {
      count(mode, s.members.extract(name).mapped(), -1);
      s.coming.erase(name);
      changes.nodes[name] = std::nullopt;
    }
    if (s.runs && !is_wanted(mode)) {
      auto removed = s.it->remove();
      s.runs = false;
      s.may_exist = !removed;
      keep_first(first, std::move(removed));
      any = true;
    } else if (s.runs && !changes.nodes.empty()) {
      keep_first(first, s.it->apply(changes));
    }
    any |= !changes.nodes.empty();
  }
  if (any)
    keep_first(first, guard_.commit(frame()));
  return first;
}

checkup::findings carrier_set::look() {
  using checkup::severity;
  checkup::findings out;
  if (!without_vxlan_.empty())
    out.push_back({severity::degraded, "OverlayUnavailable", without_vxlan_,
                   "restart the node after that; until then it uses plain routes"});
  const auto repaired = guard_.repair();
  if (!repaired)
    out.push_back({severity::degraded, "OverlayFailed", repaired.error().message,
                   "install nftables, or use podNetwork routes"});
  else if (*repaired)
    out.push_back({severity::repaired, "NetworkRepaired",
                   "changed or removed: the table " + std::string{guard_table}, "it was restored"});
  for (auto& [mode, s] : slots_) {
    if (!s.refusal.empty())
      out.push_back({severity::degraded, "OverlayUnavailable",
                     "other nodes have another podNetwork, which this one cannot run: " + s.refusal,
                     "give all nodes the same podNetwork"});
    if (s.runs && (repaired || mode == pod_mode::bgp))
      std::ranges::move(s.it->look(), std::back_inserter(out));
  }
  return out;
}

result<void> carrier_set::remove() {
  result<void> first;
  note_peers({});
  self_ = {};
  keep_first(first, prune());
  keep_first(first, extend({}, false));
  return first;
}

} // namespace troupe::netd

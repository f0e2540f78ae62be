#include "actors/network/picture.hpp"

#include "config/base/effort.hpp"

namespace troupe::network {

void picture::note(kind of, const std::vector<api::event>& events, bool whole) {
  effort::visited(events.size());
  for (const auto& e : events)
    note_one(of, e);
  if (!whole)
    return;
  forget_others(of, events);
  switch (of) {
  case kind::services: services_known_ = true; break;
  case kind::slices: slices_known_ = true; break;
  case kind::nodes: nodes_known_ = nodes_changed_ = true; break;
  }
}

void picture::note_one(kind of, const api::event& e) {
  using what = api::event::kind;
  if (!e.of || (e.what != what::added && e.what != what::modified && e.what != what::deleted))
    return;
  bool gone = e.what == what::deleted;
  switch (of) {
  case kind::services:
    gone ? routes_.remove_service(netd::key_of(*e.of)) : routes_.put_service(*e.of);
    break;
  case kind::slices:
    gone ? routes_.remove_slice(netd::key_of(*e.of)) : routes_.put_slice(*e.of);
    break;
  case kind::nodes:
    if (e.of->meta.name == node_.node) {
      auto zone = e.of->meta.labels.find("topology.kubernetes.io/zone");
      routes_.set_zone(zone == e.of->meta.labels.end() ? std::string{} : zone->second);
    }
    gone ? routes_.remove_node(e.of->meta.name) : routes_.put_node(*e.of);
    if (auto network = gone ? std::nullopt : netd::network_of(*e.of))
      nodes_changed_ |= std::exchange(nodes_[e.of->meta.name], *network) != *network;
    else
      nodes_changed_ |= nodes_.erase(e.of->meta.name) != 0;
    break;
  }
}

void picture::forget_others(kind of, const std::vector<api::event>& present) {
  std::set<std::string> keys;
  for (const auto& e : present)
    keys.insert(of == kind::nodes ? e.of->meta.name : netd::key_of(*e.of));
  switch (of) {
  case kind::services:
    for (const auto& key : routes_.services())
      if (!keys.contains(key))
        routes_.remove_service(key);
    break;
  case kind::slices:
    for (const auto& key : routes_.slices())
      if (!keys.contains(key))
        routes_.remove_slice(key);
    break;
  case kind::nodes:
    std::erase_if(nodes_, [&](const auto& n) { return !keys.contains(n.first); });
    for (const auto& name : routes_.nodes())
      if (!keys.contains(name))
        routes_.remove_node(name);
    break;
  }
}

netd::podnet_plan picture::pods() const {
  effort::visited(nodes_.size());
  return plan_pod_network(node_, nodes_);
}

netd::route_changes picture::take_rules() {
  left_.add(stand_in_.beside(routes_.take_changes()));
  return std::exchange(left_, {});
}

void picture::put_back(const netd::route_changes& failed) {
  auto newer = std::exchange(left_, failed);
  left_.add(std::move(newer));
}

} // namespace troupe::network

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
  case kind::nodes: nodes_known_ = true; break;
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
      const auto& notes = e.of->meta.annotations;
      const auto said = notes.find(netd::offer_annotation);
      announced_ =
        gone ? std::nullopt : std::optional{said == notes.end() ? std::string{} : said->second};
    }
    gone ? routes_.remove_node(e.of->meta.name) : routes_.put_node(*e.of);
    put_node(e.of->meta.name, gone ? std::nullopt : netd::network_of(*e.of));
    break;
  }
}

void picture::put_node(const std::string& name, std::optional<netd::node_network> now) {
  if (now ? std::exchange(nodes_[name], *now) != *now : nodes_.erase(name) != 0)
    nodes_left_.nodes[name] = std::move(now);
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
    if (!keys.contains(node_.node))
      announced_.reset();
    for (auto at = nodes_.begin(); at != nodes_.end();)
      if (const auto name = (at++)->first; !keys.contains(name))
        put_node(name, std::nullopt);
    for (const auto& name : routes_.nodes())
      if (!keys.contains(name))
        routes_.remove_node(name);
    break;
  }
}

void picture::put_back(netd::node_changes failed) {
  nodes_left_.nodes.merge(failed.nodes); // what came later stays
  nodes_left_.whole = nodes_left_.whole || failed.whole;
}

bool picture::has_subnet() const {
  const auto self = nodes_.find(node_.node);
  return self != nodes_.end() && netd::is_pod_subnet(node_, self->second.pod_cidr);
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

#include "netd/model/claims.hpp"

#include "netd/model/service.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd {
namespace {

using chooser = served_service::chooser;

/// A load balancer's address was given by its controller, whoever wrote the Service.
chooser chooser_of(const served_service& s, const std::string& address) {
  return s.chosen_by == chooser::tenant && !s.external_ips.contains(address) ? chooser::unknown
                                                                             : s.chosen_by;
}

int precedence_of(const served_service& s, const std::string& address) {
  if (s.chosen_by == chooser::administrator || s.balancer_ips.contains(address))
    return 0;
  return s.chosen_by == chooser::unknown ? 1 : 2;
}

} // namespace

void claims::file(const std::string& key, const asker& a, bool add) {
  auto node_ports = false;
  for (const auto& r : *a.asked)
    for (const auto& w : r.ways) {
      if (a.of->has_cluster_ip(w.address))
        continue;
      node_ports = node_ports || w.address.empty();
      auto at = wanted_.try_emplace({w.address, r.over, w.port}).first;
      auto& all = at->second;
      rank own{precedence_of(*a.of, w.address), a.of->meta.created.value_or(instant{}), key};
      if (!add)
        all.erase(own);
      if (!all.empty()) // it may lose the place, or has just won it
        touched_.insert(std::get<std::string>(*all.begin()));
      if (add)
        all.insert(std::move(own));
      if (all.empty())
        wanted_.erase(at);
    }
  if (node_ports)
    touched_.insert(at_machines_.begin(), at_machines_.end());
}

void claims::put(const std::string& key, std::shared_ptr<const served_service> of,
                 service_routes asked) {
  if (auto old = askers_.extract(key))
    file(key, old.mapped(), false);
  if (of)
    file(key, askers_[key] = {std::move(of), std::move(asked)}, true);
  touched_.insert(key);
}

void claims::touch_address(const std::string& address) {
  for (auto at = wanted_.lower_bound({address, protocol{}, 0});
       at != wanted_.end() && std::get<std::string>(at->first) == address; ++at)
    for (const auto& one : at->second)
      touched_.insert(std::get<std::string>(one));
}

void claims::put_machine(const std::string& name, std::set<endpoint> at) {
  auto& known = machines_[name];
  if (known != at) {
    for (const auto& one : known) {
      machine_places_.erase(machine_places_.find(one));
      touch_address(one.ip);
    }
    for (const auto& one : at) {
      machine_places_.insert(one);
      touch_address(one.ip);
    }
    known = std::move(at);
  }
  if (known.empty())
    machines_.erase(name);
}

std::set<std::string> claims::machines() const {
  std::set<std::string> out;
  for (const auto& [name, at] : machines_)
    out.insert(out.end(), name);
  return out;
}

bool claims::is_machine(const std::string& address) const {
  auto in = [&](const auto& all) {
    auto first = all.lower_bound({address, 0});
    return first != all.end() && first->ip == address;
  };
  return in(machine_places_) || in(own_.servers);
}

/// What of the cluster's own the place is, when the Service may not have it; else empty.
std::string claims::usurped(const served_service& s, const place& at) const {
  const auto& [address, over, port] = at;
  auto by = chooser_of(s, address);
  if (by == chooser::administrator || address.empty())
    return {};
  if (s.has_cluster_ip(address)) {
    auto is_api = s.meta.ns == "default" && s.meta.name == "kubernetes";
    return is_api ? std::string() : std::string{own_.addresses.as_cluster_ip(address)};
  }
  for (const auto* family : {&own_.addresses, &own_.second_family})
    if (auto what = family->as_external(address); !what.empty())
      return std::string{what};
  if (!is_machine(address))
    return {};
  if (by == chooser::tenant)
    return "the address of a node or a master";
  if (over == protocol::tcp
      && (own_.on_machines.contains(port) || own_.servers.contains({address, port})
          || machine_places_.contains({address, port})))
    return "where a node or a master serves the cluster";
  auto node_port = wanted_.find({{}, over, port});
  auto others = node_port != wanted_.end()
                && !std::get<std::string>(*node_port->second.begin()).starts_with(s.meta.ns + '/');
  return others ? "the node port of another Service" : "";
}

std::string claims::objection_to(const std::string& key, const served_service& s,
                                 const place& at) const {
  if (auto what = usurped(s, at); !what.empty())
    return what;
  auto all = wanted_.find(at);
  auto taken = !s.has_cluster_ip(std::get<std::string>(at)) && all != wanted_.end()
               && std::get<std::string>(*all->second.begin()) != key;
  return taken ? "taken by another Service" : "";
}

claims::verdict claims::judge(const std::string& key) {
  at_machines_.erase(key);
  auto known = askers_.find(key);
  if (known == askers_.end())
    return {std::make_shared<const std::vector<service_route>>(), {}};
  const auto& s = *known->second.of;
  verdict out{known->second.asked, {}};
  auto lost = [&](protocol over, const way& w) {
    if (is_machine(w.address))
      at_machines_.insert(key);
    auto why = objection_to(key, s, {w.address, over, w.port});
    if (!why.empty() && out.objection.empty())
      out.objection = with_port(w.address, w.port) + " is " + why
                      + ", and does not lead to this Service. Give the Service another address, "
                        "or have an administrator create it again.";
    return !why.empty();
  };
  auto kept = *out.routes;
  for (auto& r : kept)
    std::erase_if(r.ways, [&](const way& w) { return lost(r.over, w); });
  if (!out.objection.empty())
    out.routes = std::make_shared<const std::vector<service_route>>(std::move(kept));
  return out;
}

std::map<std::string, claims::verdict> claims::take() {
  std::map<std::string, verdict> out;
  for (const auto& key : std::exchange(touched_, {}))
    out.emplace_hint(out.end(), key, judge(key));
  return out;
}

} // namespace troupe::netd

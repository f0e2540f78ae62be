#include "netd/model/routes.hpp"

#include "netd/model/service.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

/// The key of the slice with the masters' addresses; no node has such a name.
constexpr const char* masters_slice = "default/kubernetes";

std::set<endpoint> places_of(const served_slice& slice) {
  std::set<endpoint> out;
  for (const auto& some : slice.members)
    for (const auto& m : some)
      out.insert({m.ip, slice.ports.empty() ? std::uint16_t{0} : slice.ports.front().number});
  return out;
}

std::string namespace_of(const std::string& key) { return key.substr(0, key.find('/')); }

std::set<std::string> keys_of(const auto& map) {
  std::set<std::string> out;
  for (const auto& [key, value] : map)
    out.insert(out.end(), key);
  return out;
}

} // namespace

std::string_view text(protocol p) {
  switch (p) {
  case protocol::tcp: return "tcp";
  case protocol::udp: return "udp";
  case protocol::sctp: return "sctp";
  }
  return "tcp";
}

std::string key_of(const api::object& o) { return o.meta.ns + '/' + o.meta.name; }

void route_changes::add(route_changes newer) {
  if (newer.whole) {
    *this = std::move(newer);
    return;
  }
  for (auto& [key, routes] : newer.services)
    services[key] = std::move(routes);
}

void route_table::put_service(const api::object& o) {
  auto key = key_of(o);
  auto view = served_service::from(o);
  if (!view || view->type == "ExternalName" || view->cluster_ip.empty())
    return remove_service(key);
  services_[key] = std::make_shared<const served_service>(std::move(*view));
  touched_.insert(std::move(key));
}

void route_table::remove_service(const std::string& key) {
  if (services_.erase(key) != 0)
    touched_.insert(key);
}

void route_table::put_slice(const api::object& o) {
  auto key = key_of(o);
  remove_slice(key);
  auto made = served_slice::from(o, here_.name);
  if (!made)
    return;
  if (key == masters_slice)
    claims_.put_machine(key, places_of(*made));
  touched_.insert(made->of);
  auto shared = std::make_shared<const served_slice>(std::move(*made));
  slices_of_[shared->of][key] = shared;
  slices_[std::move(key)] = std::move(shared);
}

void route_table::remove_slice(const std::string& key) {
  auto found = slices_.find(key);
  if (found == slices_.end())
    return;
  const auto& of = found->second->of;
  touched_.insert(of);
  auto siblings = slices_of_.find(of);
  siblings->second.erase(key);
  if (siblings->second.empty())
    slices_of_.erase(siblings);
  slices_.erase(found);
}

std::set<std::string> route_table::services() const { return keys_of(services_); }
std::set<std::string> route_table::slices() const { return keys_of(slices_); }

std::set<std::string> route_table::nodes() const {
  auto out = claims_.machines();
  out.erase(masters_slice);
  return out;
}

void route_table::put_node(const api::object& o) {
  std::set<endpoint> at;
  for (const auto& address : node_addresses(o))
    at.insert({address, 0});
  claims_.put_machine(o.meta.name, std::move(at));
}

void route_table::remove_node(const std::string& name) { claims_.put_machine(name, {}); }

void route_table::set_zone(const std::string& zone) {
  if (zone == here_.zone)
    return;
  here_.zone = zone;
  for (const auto& [key, s] : slices_)
    for (const auto& some : s->members)
      if (std::ranges::any_of(some, [](const auto& m) { return !m.zones.empty(); }))
        touched_.insert(s->of);
}

/// An empty `message`: there is none for that reason any more.
void route_table::object(const std::string& key, const char* reason, const std::string& message) {
  if (message.empty()) {
    objected_.erase({key, reason});
  } else if (objected_.emplace(key, reason).second) {
    const auto& meta = services_.at(key)->meta;
    objections_.push_back({meta.ns, meta.name, meta.uid, reason, message});
  }
}

bool route_table::build(const std::string& key) {
  auto& account = accounts_[namespace_of(key)];
  auto before = account.sum;
  if (auto had = account.charged.extract(key))
    account.sum -= had.mapped();
  account.short_of_room.erase(key);
  auto room = std::clamp(most_per_namespace - account.sum, always_served, most_per_service);
  auto known = services_.find(key);
  sized_routes made;
  std::vector<served_slice_ptr> slices;
  if (known != services_.end()) {
    if (auto its = slices_of_.find(key); its != slices_of_.end())
      for (const auto& [name, slice] : its->second)
        slices.push_back(slice);
    made = routes_of(*known->second, slices, here_, room, kept_[key]);
  }
  if (slices.size() < 2) // beginning again costs one slice too
    kept_.erase(key);
  if (made.size > always_served)
    account.sum += account.charged[key] = made.size;
  if (!made.objection.empty()) {
    if (room < most_per_service)
      account.short_of_room.insert(key);
    made.objection += ": its ports times addresses times endpoints make "
                      + std::to_string(made.wanted) + " rules, and a node keeps "
                      + std::to_string(most_per_service) + " for a Service and "
                      + std::to_string(most_per_namespace)
                      + " for a namespace. Use fewer ports, externalIPs or source ranges.";
  }
  object(key, "TooLarge", made.objection);
  claims_.put(key, known == services_.end() ? nullptr : known->second,
              std::make_shared<const std::vector<service_route>>(std::move(made.routes)));
  return account.sum < before;
}

route_changes route_table::take_changes() {
  std::map<std::string, bool> shrunk; // by namespace
  for (const auto& key : std::exchange(touched_, {}))
    shrunk[namespace_of(key)] |= build(key);
  for (const auto& [ns, gave_back] : shrunk) {
    const auto& account = accounts_.at(ns);
    const auto waiting = gave_back ? account.short_of_room : std::set<std::string>{};
    for (const auto& key : waiting)
      if (account.sum + always_served < most_per_namespace)
        build(key);
    if (account.charged.empty())
      accounts_.erase(ns);
  }
  route_changes out;
  for (auto& [key, verdict] : claims_.take()) {
    object(key, "AddressRefused", verdict.objection);
    auto& made = verdict.routes;
    auto before = routes_.find(key);
    if (before == routes_.end() ? made->empty() : *before->second == *made)
      continue;
    if (made->empty())
      routes_.erase(key);
    else
      routes_[key] = made;
    out.services.emplace(key, std::move(made));
  }
  return out;
}

std::vector<service_route> route_table::all() const {
  auto settled = *this;
  settled.take_changes();
  std::vector<service_route> out;
  for (const auto& [key, routes] : settled.routes_)
    out.insert(out.end(), routes->begin(), routes->end());
  return out;
}

} // namespace troupe::netd

#include "actors/controllers/endpoints/plan.hpp"

#include <algorithm>
#include <stdexcept>

namespace troupe::endpoints {
namespace {

/// trafficDistribution: whom a ready endpoint is meant for first.
void prefer_near(std::string_view distribution, views::endpoint& e) {
  bool by_node = distribution == "PreferSameNode";
  bool by_zone = by_node || distribution == "PreferClose" || distribution == "PreferSameZone";
  if (e.ready && by_zone && !e.zone.empty())
    e.for_zones = {e.zone};
  if (e.ready && by_node && !e.node.empty())
    e.for_nodes = {e.node};
}

} // namespace

bool concerns_us(const views::service& s) {
  return s.type != "ExternalName" && !s.selector.empty();
}

resolver::resolver(const observed& o) : o_(o) {
  for (const auto& port : o.service.ports)
    if (!port.target_name.empty())
      names_.insert(port.target_name);
}

const std::vector<views::endpoint_port>& resolver::ports_of(const views::pod& p) {
  numbers given;
  for (const auto& c : p.ports)
    if (names_.contains(c.name))
      given.try_emplace({c.name, c.protocol}, c.port);
  auto [known, fresh] = lists_.try_emplace(std::move(given));
  auto& out = known->second;
  if (!fresh)
    return out;
  const auto& all = o_.service.ports;
  if (lists_.size() * all.size() > most_ports)
    throw std::length_error("its " + std::to_string(all.size()) + " ports resolve in "
                            + std::to_string(lists_.size())
                            + " different ways on its pods, and the limit is "
                            + std::to_string(most_ports) + " ports in all");
  for (const auto& port : all) {
    auto named = known->first.find({port.target_name, port.protocol});
    if (port.target_name.empty() || named != known->first.end())
      out.push_back({.name = port.name,
                     .protocol = port.protocol,
                     .port = port.target_name.empty() ? port.target : named->second,
                     .app_protocol = port.app_protocol});
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::optional<resolved> resolver::resolve(const views::pod& p) {
  const auto& s = o_.service;
  const auto& address = p.ip_of(s.families.at(o_.family));
  if (address.empty() || p.ended())
    return std::nullopt;
  bool suspect = !p.node.empty() && o_.suspects.contains(p.node);
  bool serving = p.ready() && !suspect;
  bool terminating = p.meta.deleted.has_value();
  resolved out{
    .ports = &ports_of(p),
    .endpoint = {.address = address,
                 .ready = (s.publish_not_ready && !suspect) || (serving && !terminating),
                 .serving = serving,
                 .terminating = terminating,
                 .hostname = p.subdomain == s.meta.name ? p.hostname : std::string{},
                 .node = p.node,
                 .target = {.kind = "Pod", .ns = p.meta.ns, .name = p.meta.name, .uid = p.meta.uid},
                 .zone = {},
                 .for_zones = {},
                 .for_nodes = {}}};
  if (auto zone = o_.zones.find(p.node); zone != o_.zones.end())
    out.endpoint.zone = zone->second;
  prefer_near(s.distribution, out.endpoint);
  if (out.ports->empty() && !s.ports.empty())
    return std::nullopt; // none of the named ports is there
  return out;
}

} // namespace troupe::endpoints

#include "actors/main/node/node_places.hpp"

#include "actors/main/master/master_parts.hpp"
#include "config/settings/master.hpp"

#include <algorithm>

namespace troupe::program {
namespace {

/// Port 0: `address` is no HOST:PORT.
netd::endpoint place_at(const std::string& address) {
  auto at = endpoint_of(address);
  return at ? netd::endpoint{at->host, at->port} : netd::endpoint{};
}

} // namespace

netd::own_places own_places_of(const settings::node& with) {
  netd::own_places out{.addresses = {.pods = with.net.pod_cidr,
                                     .services = with.net.service_cidr,
                                     .dns = with.net.dns_address},
                       .servers = {place_at(with.api_endpoint),
                                   {with.address, with.port},
                                   {with.second_address, with.port}},
                       .on_machines = {with.port},
                       .second_family = {.pods = with.net.second_pod_cidr,
                                         .services = with.net.second_service_cidr,
                                         .dns = {}}};
  for (const auto& master : with.masters) {
    auto link = place_at(master.address);
    out.on_machines.insert(link.port); // also of masters that join later
    out.servers.insert(std::move(link));
  }
  std::erase_if(out.servers, [](const netd::endpoint& at) { return at.ip.empty(); });
  return out;
}

std::vector<std::uint16_t> own_ports_of(const settings::node& with) {
  std::vector<std::uint16_t> out{with.port, place_at(with.balancer).port};
  auto is_here = [&](const netd::endpoint& at) {
    return at.ip == with.address || at.ip == "localhost" || at.ip.starts_with("127.")
           || at.ip == "::1" || (!at.ip.empty() && at.ip == with.second_address);
  };
  auto api = place_at(with.api_endpoint);
  if (is_here(api))
    out.push_back(api.port);
  auto by_master = std::ranges::any_of(
    with.masters, [&](const auto& master) { return place_at(master.address).ip == api.ip; });
  auto api_port = by_master ? api.port : settings::master{}.api_port; // a balancer's may differ
  for (const auto& master : with.masters)
    if (auto link = place_at(master.address); is_here(link))
      out.insert(out.end(), {link.port, api_port});
  std::erase(out, 0);
  return out;
}

} // namespace troupe::program

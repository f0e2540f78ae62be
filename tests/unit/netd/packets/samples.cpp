#include "tests/unit/netd/packets/samples.hpp"

namespace troupe::netd::packets {
namespace {

constexpr std::uint64_t sample_services = 14;
constexpr const char* node_address = "192.0.2.1";

template <class T> T one_of(random_source& random, std::initializer_list<T> all) {
  return all.begin()[random.below(all.size())];
}

/// Some are in networks that the machine may have.
std::string cluster_ip_of(std::uint64_t service) {
  return "10." + std::to_string(96 + service % 3) + ".0." + std::to_string(1 + service * 7);
}

std::string balancer_of(std::uint64_t service) { return "198.51.100." + std::to_string(service); }

endpoint any_endpoint(ip_family family, random_source& random) {
  if (random.chance(1, 6))
    return {as(family, one_of(random, {node_address, "203.0.113.50", "172.16.0.5"})), 81};
  return {as(family, one_of(random, {"10.244.1.", "10.244.2."})
                       + std::to_string(random.between(2, random.chance(1, 2) ? 3 : 30))),
          one_of<std::uint16_t>(random, {8080, 8080, 8081})};
}

service_route any_route(ip_family family, std::uint64_t service, std::uint16_t port,
                        random_source& random) {
  endpoint_set all;
  endpoint_set local;
  for (auto n = random.below(random.chance(1, 8) ? 30 : 4); n > 0; --n) {
    const auto one = any_endpoint(family, random);
    all.insert(one);
    if (random.chance(1, 2))
      local.insert(one);
  }
  service_route out{.name = "default/s" + std::to_string(service),
                    .over =
                      one_of(random, {protocol::tcp, protocol::tcp, protocol::udp, protocol::sctp}),
                    .sticky_seconds = one_of<std::uint32_t>(random, {0, 0, 60, 600}),
                    .ways = {},
                    .family = family};
  const bool internal_local = random.chance(1, 4);
  const bool external_local = random.chance(1, 2);
  const auto owner = random.chance(1, 10) ? random.below(sample_services) : service;
  out.ways.push_back({.address = as(family, cluster_ip_of(owner)),
                      .port = port,
                      .endpoints = internal_local ? local : all,
                      .drops = internal_local && !all.empty()});
  auto add = [&](const std::string& address, std::uint16_t at, std::vector<std::string> allowed) {
    if (external_local && !all.empty())
      out.ways.push_back({as(family, address), at, local, true, false, true, allowed});
    out.ways.push_back({as(family, address), at, all, false, !external_local, false, allowed});
  };
  if (random.chance(1, 2))
    add(balancer_of(service), port,
        random.chance(1, 2) ? std::vector{as(family, "10.244.1.2"), as(family, "203.0.113.0/25")}
                            : std::vector<std::string>{});
  if (random.chance(1, 6)) // a tenant's
    out.ways.push_back({as(family, "198.51.100.99"), port, all, true, !external_local, true});
  if (port != 80)
    return out;
  if (service < 2) // the first may be its own endpoint, the second is also a node port
    add(node_address, service == 0 ? 81 : 30001, {});
  if (random.chance(1, 2))
    add("", static_cast<std::uint16_t>(30001 + random.below(sample_services)), {});
  return out;
}

} // namespace

machine sample_machine(ip_family family) {
  return {.family = family,
          .addresses = {as(family, node_address), as(family, "10.244.1.1")},
          .pod_subnet = as(family, "10.244.1.0/24")};
}

proxy_options sample_options(ip_family family) {
  return {.cluster_cidr = as(family, "10.244.0.0/16"),
          .service_cidr = as(family, "10.96.0.0/12"),
          .no_masquerade = {as(family, "172.16.0.0/12")},
          .family = family};
}

std::vector<std::string> change_services(orders& given, random_source& random) {
  const auto family = given.options.family;
  std::vector<std::string> out;
  for (auto n = random.between(1, given.services.size() < 5 ? 10 : 3); n > 0; --n) {
    const auto service = random.below(sample_services);
    auto& routes = given.services[out.emplace_back("default/s" + std::to_string(service))];
    if (!routes.empty() && random.chance(1, 2)) {
      auto& set = routes.front().ways.front().endpoints;
      if (!set.empty() && random.chance(1, 2))
        set.erase(set.sorted().at(random.below(set.size())));
      else
        set.insert(any_endpoint(family, random));
      continue;
    }
    routes.clear();
    for (const std::uint16_t port : {80, 53, 5000})
      if (random.chance(2, 3))
        routes.push_back(any_route(family, service, port, random));
  }
  return out;
}

void change_networks(proxy_options& of, random_source& random) {
  of.spared.clear();
  of.ceded.clear();
  if (random.chance(2, 3))
    of.spared.push_back(as(of.family, "10.97.0.0/16"));
  if (random.chance(2, 3))
    of.ceded.push_back(of.spared.emplace_back(as(of.family, "10.98.0.0/24")));
}

packet any_sender(ip_family family, origin from, random_source& random) {
  const std::array sources{one_of(random, {"10.244.1.2", "10.244.1.3"}), "10.244.2.2",
                           one_of(random, {node_address, "10.244.1.1"}),
                           one_of(random, {"203.0.113.50", "203.0.113.200"})};
  return {.from = from, .source = as(family, sources.at(static_cast<std::size_t>(from)))};
}

packet any_packet(const orders& given, random_source& random) {
  const auto family = given.options.family;
  auto out = any_sender(family, static_cast<origin>(random.below(4)), random);
  const auto service = random.below(sample_services);
  const auto own = one_of(random, {node_address, "10.244.1.1"});
  const auto found = given.services.find("default/s" + std::to_string(service));
  if (found != given.services.end() && !found->second.empty() && random.chance(2, 3)) {
    const auto& r = found->second[random.below(found->second.size())];
    const auto& w = r.ways[random.below(r.ways.size())];
    const auto other = out.from == origin::node ? "127.0.0.1" : "203.0.113.9";
    out.over = static_cast<transport>(r.over);
    out.to = {w.address.empty() ? as(family, random.chance(1, 5) ? other : own) : w.address,
              w.port};
    return out;
  }
  out.over = static_cast<transport>(random.below(family == ip_family::v4 ? 4 : 5));
  out.to.ip =
    as(family, one_of<std::string>(random, {cluster_ip_of(service), cluster_ip_of(service),
                                            balancer_of(service), own, "10.244.2.9", "172.16.0.5",
                                            "203.0.113.9"}));
  if (out.over < transport::ping)
    out.to.port = one_of<std::uint16_t>(random, {80, 53, 81, 30001, 30002});
  return out;
}

} // namespace troupe::netd::packets

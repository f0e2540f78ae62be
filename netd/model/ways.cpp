#include "netd/model/ways.hpp"

#include "config/api/views/endpoint_slice.hpp"
#include "netd/model/port_endpoints.hpp"
#include "netd/model/service.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <set>

namespace troupe::netd {
namespace {

constexpr std::size_t sticky_weight = 3; // entries for an endpoint that clients come back to
constexpr std::size_t range_weight = 10; // for a source range: sets of intervals are slow to fill

std::uint16_t port_number(std::int64_t n) {
  return n > 0 && n < 65536 ? static_cast<std::uint16_t>(n) : std::uint16_t{0};
}

protocol protocol_of(std::string_view name) {
  return name == "UDP" ? protocol::udp : name == "SCTP" ? protocol::sctp : protocol::tcp;
}

/// The slices that have one port of the Service, each with its number there.
struct port_backing {
  std::vector<port_endpoints::share> slices;
  std::size_t members = 0;

  /// Takes at most `most` members; `turn` says where among equals they begin.
  void take(std::size_t most, std::size_t turn) {
    for (std::size_t kind = 0; kind < std::tuple_size_v<decltype(served_slice::members)>; ++kind)
      for (std::size_t s = 0; s < slices.size(); ++s) {
        auto& one = slices[(turn + s) % slices.size()];
        one.taken.at(kind) = std::min(most, one.slice->members.at(kind).size());
        most -= one.taken.at(kind);
      }
  }
};

/// What a Service has of one IP family.
struct family_side {
  std::string cluster_ip;
  std::vector<std::string> external_ips{};
  std::vector<std::string> balancer_ips{};
  std::vector<std::string> source_ranges{};
  std::vector<served_slice_ptr> slices{};
  std::vector<port_backing> backings{}; // for each port of the Service, in their order
};

/// What the fields of a Service mean for one of its ports. Not `outer`: for its cluster IP alone.
std::vector<way> ways_of(const served_service& s, const family_side& side,
                         const views::service_port& p, const port_endpoints& all, bool outer) {
  const auto& near_ones = all.near();
  const auto& local = all.local();
  auto port = port_number(p.port);
  std::vector<way> out;
  out.push_back({.address = side.cluster_ip,
                 .port = port,
                 .endpoints = s.internal_local ? local : near_ones,
                 .drops = s.internal_local && !all.empty()});
  if (!outer)
    return out;
  auto from_outside = [&](const std::string& address, std::uint16_t at,
                          const std::vector<std::string>& allowed) {
    if (s.external_local && !all.empty())
      out.push_back({address, at, local, true, false, true, allowed});
    out.push_back({address, at, near_ones, false, !s.external_local, false, allowed});
  };
  for (const auto& ip : side.external_ips)
    if (s.chosen_by == served_service::chooser::tenant) // the address may be anybody's in the world
      out.push_back({.address = ip,
                     .port = port,
                     .endpoints = s.external_local ? local : near_ones,
                     .for_outside = true,
                     .masquerade = !s.external_local,
                     .drops = true});
    else
      from_outside(ip, port, {});
  for (const auto& ip : side.balancer_ips)
    from_outside(ip, port, side.source_ranges);
  if (auto node_port = port_number(p.node_port); node_port != 0)
    from_outside({}, node_port, {});
  return out;
}

health_port health_of(const served_service& s, const std::vector<served_slice_ptr>& slices) {
  auto port = port_number(s.health_port);
  if (s.type != "LoadBalancer" || !s.external_local || port == 0)
    return {};
  std::set<std::string_view> here;
  for (const auto& slice : slices)
    for (const auto& m : slice->members.front())
      here.insert(m.ip);
  return {.port = port, .endpoints = here.size()};
}

/// For each port of the Service, in their order.
std::vector<port_backing> backings_of(const served_service& s,
                                      const std::vector<served_slice_ptr>& slices) {
  std::map<std::pair<std::string_view, protocol>, std::size_t> places;
  for (std::size_t i = 0; i < s.ports.size(); ++i)
    places.emplace(
      std::pair<std::string_view, protocol>{s.ports[i].name, protocol_of(s.ports[i].protocol)}, i);
  std::vector<port_backing> out(s.ports.size());
  for (const auto& slice : slices)
    for (const auto& p : slice->ports)
      if (auto at = places.find({p.name, p.over}); at != places.end() && p.number != 0) {
        out[at->second].slices.push_back({.slice = slice, .port = p.number});
        for (const auto& some : slice->members)
          out[at->second].members += some.size();
      }
  return out;
}

std::vector<family_side> sides_of(const served_service& s,
                                  const std::vector<served_slice_ptr>& slices) {
  std::vector<family_side> out{{s.cluster_ip}};
  if (!s.second_cluster_ip.empty())
    out.push_back({s.second_cluster_ip});
  for (auto& side : out) {
    const auto family = family_of(side.cluster_ip);
    auto is_its = [&](const std::string& text) { return family_of(text) == family; };
    std::ranges::copy_if(s.external_ips, std::back_inserter(side.external_ips), is_its);
    std::ranges::copy_if(s.balancer_ips, std::back_inserter(side.balancer_ips), is_its);
    std::ranges::copy_if(s.source_ranges, std::back_inserter(side.source_ranges), is_its);
    std::ranges::copy_if(slices, std::back_inserter(side.slices),
                         [&](const served_slice_ptr& one) { return one->family == family; });
    side.backings = backings_of(s, side.slices);
  }
  return out;
}

/// An upper bound on the entries of a Service's routes with at most `most` endpoints for a port.
std::size_t entries_of(const served_service& s, const std::vector<family_side>& sides,
                       std::size_t most, bool outer) {
  std::size_t doubled = s.external_local ? 2 : 1;
  std::size_t out = 0;
  for (const auto& side : sides) {
    auto addresses = side.external_ips.size() + side.balancer_ips.size();
    for (std::size_t i = 0; i < s.ports.size(); ++i) {
      auto ways = 1 + (outer ? doubled * (addresses + (s.ports[i].node_port != 0 ? 1 : 0)) : 0);
      auto endpoints = std::min(side.backings[i].members, most);
      out += ways * (1 + endpoints * (s.sticky_seconds != 0 ? sticky_weight : 1));
      out += outer ? side.balancer_ips.size() * side.source_ranges.size() * range_weight : 0;
    }
  }
  return out;
}

} // namespace

std::optional<served_slice> served_slice::from(const api::object& o, const std::string& node) {
  auto of = o.meta.labels.find("kubernetes.io/service-name");
  auto view = views::endpoint_slice::from(o);
  if (of == o.meta.labels.end() || !view
      || (view->address_type != "IPv4" && view->address_type != "IPv6"))
    return std::nullopt;
  served_slice out{.of = o.meta.ns + '/' + of->second,
                   .ports = {},
                   .members = {},
                   .family = view->address_type == "IPv4" ? ip_family::v4 : ip_family::v6};
  for (const auto& p : view->ports)
    out.ports.push_back({p.name, protocol_of(p.protocol), port_number(p.port)});
  for (auto& e : view->endpoints) {
    auto ip = canonical_address(e.address);
    if (ip.empty() || family_of(ip) != out.family || !(e.ready || e.serving))
      continue;
    auto local = !node.empty() && e.node == node;
    std::ranges::sort(e.for_zones);
    std::ranges::sort(e.for_nodes);
    std::size_t kind = local ? 0 : 1;
    out.members.at(e.ready ? kind : 2)
      .push_back({std::move(ip), e.ready, local, std::move(e.for_zones), std::move(e.for_nodes)});
  }
  return out;
}

sized_routes routes_of(const served_service& s, const std::vector<served_slice_ptr>& slices,
                       const node_place& here, std::size_t room, std::vector<port_endpoints>& kept) {
  auto sides = sides_of(s, slices);
  auto most = room; // no port can have more endpoints
  sized_routes out;
  out.wanted = entries_of(s, sides, SIZE_MAX, true);
  auto outer = entries_of(s, sides, 1, true) <= room;
  if (entries_of(s, sides, 1, outer) > room) {
    out.objection = "It is not served";
    kept.clear();
    return out;
  }
  if (out.wanted > room) {
    most = 1;
    for (auto step = std::bit_floor(room); step > 0; step /= 2)
      most += entries_of(s, sides, most + step, outer) <= room ? step : 0;
    out.objection = outer ? "Each port leads to " + std::to_string(most) + " endpoints at most"
                          : "It is served at its cluster IP only";
  }
  out.size = entries_of(s, sides, most, outer);
  kept.resize(sides.size() * s.ports.size());
  auto all = kept.begin();
  for (auto& side : sides) {
    const auto health = health_of(s, side.slices);
    for (std::size_t i = 0; i < s.ports.size(); ++i, ++all) {
      side.backings[i].take(most, port_endpoints::turn_of(here));
      all->follow(std::move(side.backings[i].slices), here);
      if (const auto& p = s.ports[i]; port_number(p.port) != 0)
        out.routes.push_back({.name = s.meta.ns + '/' + s.meta.name + ':' + p.name,
                              .over = protocol_of(p.protocol),
                              .sticky_seconds = s.sticky_seconds,
                              .ways = ways_of(s, side, p, *all, outer),
                              .health = health,
                              .family = family_of(side.cluster_ip)});
    }
  }
  return out;
}

} // namespace troupe::netd

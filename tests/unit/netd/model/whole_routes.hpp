// The oracle of netd/model/ways.hpp: a Service's routes from all of its endpoints, with no memory.
#pragma once

#include "netd/model/service.hpp"
#include "netd/model/ways.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <set>

namespace troupe::netd::whole {

using member = served_slice::member;

constexpr std::size_t sticky_weight = 3; // entries for an endpoint that clients come back to
constexpr std::size_t range_weight = 10; // for a source range: sets of intervals are slow to fill

inline std::uint16_t port_number(std::int64_t n) {
  return n > 0 && n < 65536 ? static_cast<std::uint16_t>(n) : std::uint16_t{0};
}

inline protocol protocol_of(std::string_view name) {
  return name == "UDP" ? protocol::udp : name == "SCTP" ? protocol::sctp : protocol::tcp;
}

struct candidate {
  const member* is;
  std::uint16_t port;
};
using candidates = std::vector<candidate>;

/// The slices that have one port of the Service, each with its number there.
struct port_backing {
  std::vector<std::pair<const served_slice*, std::uint16_t>> slices;
  std::size_t members = 0;

  /// At most `most`; `turn` says where among equals they begin.
  candidates some(std::size_t most, std::size_t turn) const {
    candidates out;
    for (std::size_t kind = 0; kind < std::tuple_size_v<decltype(served_slice::members)>; ++kind)
      for (std::size_t s = 0; s < slices.size() && out.size() < most; ++s) {
        const auto& [slice, number] = slices[(turn + s) % slices.size()];
        const auto& all = slice->members.at(kind);
        for (std::size_t m = 0; m < all.size() && out.size() < most; ++m)
          out.push_back({&all[(turn + m) % all.size()], number});
      }
    return out;
  }
};

template <class Keep> candidates those(candidates all, Keep keep) {
  std::erase_if(all, [&](const candidate& c) { return !keep(*c.is); });
  return all;
}

/// Those that are ready; when none is, those that still serve.
inline std::vector<endpoint> usable(const candidates& all) {
  bool any = std::ranges::any_of(all, [](const candidate& c) { return c.is->ready; });
  std::vector<endpoint> out;
  for (const auto& c : all)
    if (c.is->ready == any)
      out.push_back({c.is->ip, c.port});
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

/// Those that are meant for this node or its zone, as long as hints say so of all: else the few
/// with hints would get everything.
inline std::vector<endpoint> near(const candidates& all, const node_place& here) {
  auto ready = those(all, [](const member& m) { return m.ready; });
  auto meant = [&](std::vector<std::string> member::*hints, const std::string& whom) {
    if (std::ranges::any_of(ready, [&](const candidate& c) { return (c.is->*hints).empty(); }))
      return candidates{};
    return those(ready,
                 [&](const member& m) { return std::ranges::binary_search(m.*hints, whom); });
  };
  for (const auto& some : {meant(&member::nodes, here.name), meant(&member::zones, here.zone)})
    if (!some.empty())
      return usable(some);
  return usable(all);
}

/// What the fields of a Service mean for one of its ports. Not `outer`: for its cluster IP alone.
inline std::vector<way> ways_of(const served_service& s, const views::service_port& p,
                                const candidates& all, const node_place& here, bool outer) {
  auto near_ones = near(all, here);
  auto local = usable(those(all, [](const member& m) { return m.local; }));
  auto port = port_number(p.port);
  std::vector<way> out;
  out.push_back({.address = s.cluster_ip,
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
  for (const auto& ip : s.external_ips)
    if (s.chosen_by == served_service::chooser::tenant) // the address may be anybody's in the world
      out.push_back({.address = ip,
                     .port = port,
                     .endpoints = s.external_local ? local : near_ones,
                     .for_outside = true,
                     .masquerade = !s.external_local,
                     .drops = true});
    else
      from_outside(ip, port, {});
  for (const auto& ip : s.balancer_ips)
    from_outside(ip, port, s.source_ranges);
  if (auto node_port = port_number(p.node_port); node_port != 0)
    from_outside({}, node_port, {});
  return out;
}

inline health_port health_of(const served_service& s,
                             const std::vector<const served_slice*>& slices) {
  auto port = port_number(s.health_port);
  if (s.type != "LoadBalancer" || !s.external_local || port == 0)
    return {};
  std::set<std::string_view> here;
  for (const auto* slice : slices)
    for (const auto& m : slice->members.front())
      here.insert(m.ip);
  return {.port = port, .endpoints = here.size()};
}

/// For each port of the Service, in their order.
inline std::vector<port_backing> backings_of(const served_service& s,
                                             const std::vector<const served_slice*>& slices) {
  std::map<std::pair<std::string_view, protocol>, std::size_t> places;
  for (std::size_t i = 0; i < s.ports.size(); ++i)
    places.emplace(
      std::pair<std::string_view, protocol>{s.ports[i].name, protocol_of(s.ports[i].protocol)}, i);
  std::vector<port_backing> out(s.ports.size());
  for (const auto* slice : slices)
    for (const auto& p : slice->ports)
      if (auto at = places.find({p.name, p.over}); at != places.end() && p.number != 0) {
        out[at->second].slices.emplace_back(slice, p.number);
        for (const auto& some : slice->members)
          out[at->second].members += some.size();
      }
  return out;
}

/// An upper bound on the entries of a Service's routes with at most `most` endpoints for a port.
inline std::size_t entries_of(const served_service& s, const std::vector<port_backing>& backings,
                              std::size_t most, bool outer) {
  std::size_t doubled = s.external_local ? 2 : 1;
  auto addresses = s.external_ips.size() + s.balancer_ips.size();
  std::size_t out = 0;
  for (std::size_t i = 0; i < s.ports.size(); ++i) {
    auto ways = 1 + (outer ? doubled * (addresses + (s.ports[i].node_port != 0 ? 1 : 0)) : 0);
    auto endpoints = std::min(backings[i].members, most);
    out += ways * (1 + endpoints * (s.sticky_seconds != 0 ? sticky_weight : 1));
    out += outer ? s.balancer_ips.size() * s.source_ranges.size() * range_weight : 0;
  }
  return out;
}

inline sized_routes all_routes_of(const served_service& s,
                                  const std::vector<const served_slice*>& slices,
                                  const node_place& here, std::size_t room) {
  auto backings = backings_of(s, slices);
  auto most = room; // no port can have more endpoints
  sized_routes out;
  out.wanted = entries_of(s, backings, SIZE_MAX, true);
  auto outer = entries_of(s, backings, 1, true) <= room;
  if (entries_of(s, backings, 1, outer) > room) {
    out.objection = "It is not served";
    return out;
  }
  if (out.wanted > room) {
    most = 1;
    for (auto step = std::bit_floor(room); step > 0; step /= 2)
      most += entries_of(s, backings, most + step, outer) <= room ? step : 0;
    out.objection = outer ? "Each port leads to " + std::to_string(most) + " endpoints at most"
                          : "It is served at its cluster IP only";
  }
  out.size = entries_of(s, backings, most, outer);
  auto health = health_of(s, slices);
  auto turn = std::hash<std::string>{}(here.name) / 2; // so that adding to it cannot overflow
  for (std::size_t i = 0; i < s.ports.size(); ++i)
    if (const auto& p = s.ports[i]; port_number(p.port) != 0)
      out.routes.push_back({.name = s.meta.ns + '/' + s.meta.name + ':' + p.name,
                            .over = protocol_of(p.protocol),
                            .sticky_seconds = s.sticky_seconds,
                            .ways = ways_of(s, p, backings[i].some(most, turn), here, outer),
                            .health = health});
  return out;
}

} // namespace troupe::netd::whole

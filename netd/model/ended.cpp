#include "netd/model/ended.hpp"

#include <array>
#include <map>

namespace troupe::netd {
namespace {

/// Of one address and port: the endpoints for all senders, and for those from outside.
using both_ways = std::array<endpoint_set, 2>;
struct place_change {
  both_ways before;
  both_ways after;

  std::vector<endpoint> gone() const {
    std::vector<endpoint> out;
    for (std::size_t i = 0; i < before.size(); ++i)
      for (auto& e : after.at(i).since(before.at(i)).gone)
        if (!after.at(1 - i).contains(e))
          out.push_back(std::move(e));
    return out;
  }
};

/// A node port has one in each family.
using place_changes = std::map<std::pair<endpoint, ip_family>, place_change>;

place_changes by_place(const std::vector<service_route>& before,
                       const std::vector<service_route>& after, protocol over) {
  place_changes out;
  auto file = [&](const std::vector<service_route>& routes, both_ways place_change::*when) {
    for (const auto& r : routes)
      if (r.over == over)
        for (const auto& w : r.ways)
          (out[{{w.address, w.port}, r.family}].*when).at(w.for_outside ? 1 : 0) = w.endpoints;
  };
  file(before, &place_change::before);
  file(after, &place_change::after);
  return out;
}

} // namespace

std::set<ended_way> ended_ways(const std::vector<service_route>& before,
                               const std::vector<service_route>& after) {
  auto served = [](const both_ways& ways) { return !ways[0].empty() || !ways[1].empty(); };
  std::set<ended_way> out;
  for (const auto& [place, change] : by_place(before, after, protocol::udp)) {
    const auto& at = place.first;
    for (auto& e : change.gone())
      out.insert({.address = at.ip, .port = at.port, .to = std::move(e)});
    if (!served(change.before) && served(change.after))
      out.insert({.address = at.ip, .port = at.port, .to = {}});
  }
  return out;
}

std::set<endpoint> departed(const std::vector<service_route>& before,
                            const std::vector<service_route>& after) {
  const auto places = by_place(before, after, protocol::tcp);
  std::set<endpoint> out;
  for (const auto& [at, change] : places)
    for (auto& e : change.gone())
      out.insert(std::move(e));
  for (const auto& [at, change] : places)
    for (const auto& staying : change.after) // walks the smaller of the two
      if (staying.size() < out.size())
        for (const auto& e : staying.sorted())
          out.erase(e);
      else
        std::erase_if(out, [&](const endpoint& e) { return staying.contains(e); });
  return out;
}

} // namespace troupe::netd

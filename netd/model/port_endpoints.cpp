#include "netd/model/port_endpoints.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::netd {

std::size_t port_endpoints::turn_of(const node_place& here) {
  return std::hash<std::string>{}(here.name) / 2; // so that adding to it cannot overflow
}

void port_endpoints::count(const share& of, const node_place& here, int by) {
  const auto turn = turn_of(here);
  for (std::size_t kind = 0; kind < of.taken.size(); ++kind) {
    const auto& all = of.slice->members.at(kind);
    for (std::size_t i = 0; i < of.taken.at(kind); ++i) {
      const auto& m = all[(turn + i) % all.size()];
      const auto at = counts_.try_emplace({m.ip, of.port}).first;
      auto plays = [&](role r) {
        auto& n = at->second.at(r);
        if (n == 0)
          sets_.at(r).insert(at->first);
        n += by;
        if (n == 0)
          sets_.at(r).erase(at->first);
      };
      plays(m.ready ? ready : serving);
      if (m.local)
        plays(m.ready ? ready_here : serving_here);
      if (m.ready && std::ranges::binary_search(m.nodes, here.name))
        plays(for_node);
      if (m.ready && std::ranges::binary_search(m.zones, here.zone))
        plays(for_zone);
      without_node_hint_ += m.ready && m.nodes.empty() ? by : 0;
      without_zone_hint_ += m.ready && m.zones.empty() ? by : 0;
      if (at->second[ready] + at->second[serving] == 0)
        counts_.erase(at);
    }
  }
}

void port_endpoints::follow(std::vector<share> now, const node_place& here) {
  if (zone_ != here.zone) {
    *this = {};
    zone_ = here.zone;
  }
  std::ranges::sort(now);
  auto count_only_in = [&](const auto& these, const auto& others, int by) {
    std::vector<share> some;
    std::ranges::set_difference(these, others, std::back_inserter(some));
    for (const auto& one : some)
      count(one, here, by);
  };
  count_only_in(now, shares_, 1); // first, so that a member that stays never leaves its sets
  count_only_in(shares_, now, -1);
  shares_ = std::move(now);
}

const endpoint_set& port_endpoints::near() const {
  if (without_node_hint_ == 0 && !sets_[for_node].empty())
    return sets_[for_node];
  if (without_zone_hint_ == 0 && !sets_[for_zone].empty())
    return sets_[for_zone];
  return sets_[ready].empty() ? sets_[serving] : sets_[ready];
}

const endpoint_set& port_endpoints::local() const {
  return sets_[ready_here].empty() ? sets_[serving_here] : sets_[ready_here];
}

} // namespace troupe::netd

#include "netd/podnet/udp/table.hpp"

#include <algorithm>

namespace troupe::netd {

void udp_table::apply(const carried_changes& changes) {
  nodes_.apply(changes, [this](const std::string& name, const checked_node& node, int by) {
    auto file = [&](index& in, const ip_range& key) {
      if (by > 0)
        in[key][name] = &node;
      else if (in[key].erase(name); in[key].empty())
        in.erase(key);
    };
    for (const auto& address : node.addresses)
      file(by_address_, address);
    for (const auto& subnet : node.subnets) {
      file(by_subnet_, subnet);
      if ((lengths_[subnet.bits] += by) == 0)
        lengths_.erase(subnet.bits);
    }
  });
}

const udp_table::index::value_type* udp_table::narrowest(ip_range address) const {
  for (const auto& [length, count] : lengths_) {
    if (length > address.bits)
      continue;
    address.bits = length;
    if (const auto byte = static_cast<std::size_t>(length / 8); byte < address.base.size()) {
      address.base[byte] &= static_cast<std::uint8_t>(0xff00U >> static_cast<unsigned>(length % 8));
      std::fill(address.base.begin() + byte + 1, address.base.end(), 0);
    }
    if (const auto found = by_subnet_.find(address); found != by_subnet_.end())
      return &*found;
  }
  return nullptr;
}

udp_way udp_table::way_of(packet_bytes packet) const {
  const auto ends = ends_of(packet);
  if (!ends || !any_holds(nodes_.pod_ranges(), ends->to))
    return {};
  const auto* entry = narrowest(ends->to);
  if (entry == nullptr || any_holds(nodes_.self().subnets, ends->to)
      || by_address_.contains(ends->to))
    return {.is = udp_way::kind::unknown};
  for (const auto& own : nodes_.self().addresses)
    if (const auto* there = first_in(own.family, entry->second.begin()->second->addresses))
      return {udp_way::kind::send, *there};
  return {udp_way::kind::no_family, entry->first};
}

bool udp_table::accepts(const ip_range& sender, packet_bytes packet) const {
  const auto ends = ends_of(packet);
  const auto nodes = by_address_.find(sender);
  const auto& self = nodes_.self();
  if (!ends || nodes == by_address_.end() || !any_holds(self.subnets, ends->to)
      || any_holds(self.subnets, ends->from) || any_holds(self.addresses, ends->from))
    return false;
  return std::ranges::any_of(nodes->second, [&](const auto& named) {
    return any_holds(named.second->subnets, ends->from)
           || any_holds(named.second->addresses, ends->from);
  });
}

} // namespace troupe::netd

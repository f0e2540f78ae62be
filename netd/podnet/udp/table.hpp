// The overlay's pod-to-node table: where a packet goes, and which are taken. Pure.
#pragma once

#include "netd/podnet/roster.hpp"
#include "netd/podnet/udp/packet.hpp"

namespace troupe::netd {

struct udp_way {
  enum class kind : std::uint8_t {
    send,      // to `node`
    unknown,   // no other node has the destination
    no_family, // the node that has it shares no address family with this one
    ignore,    // not for a pod, as the kernel's own multicasts are
  };
  kind is = kind::ignore;
  ip_range node{}; // an address; with no_family its subnet
  bool operator==(const udp_way&) const = default;
};

class udp_table {
public:
  explicit udp_table(std::vector<ip_range> pod_ranges) : nodes_(std::move(pod_ranges)) {}
  udp_table(const udp_table&) = delete;
  udp_table& operator=(const udp_table&) = delete;

  void apply(const carried_changes& changes);
  const roster& nodes() const { return nodes_; }

  /// To the node with the narrowest subnet that holds the destination; of several, the first by
  /// name. A packet to a node's own address is never wrapped, since it could be a wrapped one.
  udp_way way_of(packet_bytes packet) const;

  /// The payload of a datagram from the address `sender`: a node has that address, the packet comes
  /// from one of that node's subnets or addresses, and it goes to a subnet of this one.
  bool accepts(const ip_range& sender, packet_bytes packet) const;

private:
  using index = std::map<ip_range, std::map<std::string, const checked_node*>>; // then by name
  const index::value_type* narrowest(ip_range address) const;

  roster nodes_;
  index by_subnet_;
  index by_address_;
  std::map<int, int, std::greater<>> lengths_; // how many subnets have each prefix length
};

} // namespace troupe::netd

// A datagram of podNetwork udp, as from a node; and the same bytes as a pod's packet.
#include "netd/podnet/udp/table.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_overlay(std::string_view bytes) {
  const auto range = [](const char* text) { return ip_range::parse(text).value(); };
  netd::udp_table table{{range("10.244.0.0/16"), range("fd44::/48")}};
  table.apply({.self = {{"192.0.2.1"}, {"10.244.1.0/24", "fd44:0:0:1::/64"}},
               .nodes = {{"b", {{{"192.0.2.2"}, {"10.244.2.0/24", "fd44:0:0:2::/64"}}}}},
               .whole = true});
  const std::vector<std::uint8_t> packet(bytes.begin(), bytes.end());
  const auto ends = netd::ends_of(packet);
  const auto& other = table.nodes().others().at("b");
  expect(!table.accepts(range("192.0.2.3"), packet), "nothing is taken from a stranger");
  expect(table.accepts(range("192.0.2.2"), packet)
           == (ends && netd::any_holds(table.nodes().self().subnets, ends->to)
               && (netd::any_holds(other.subnets, ends->from) || ends->from == range("192.0.2.2"))),
         "a node's own packets for this one's pods are taken, and no others");
  expect((table.way_of(packet).is == netd::udp_way::kind::send)
           == (ends && netd::any_holds(other.subnets, ends->to)),
         "only packets for a node's pods are sent to it");
  if (const auto error = netd::unreachable_for(packet); !error.empty()) {
    const auto back = netd::ends_of(error);
    expect(ends && back && back->to == ends->from && error.size() <= 1280,
           "an error is a small packet to the sender");
    expect(netd::unreachable_for(error).empty(), "an error gets no error");
  }
}

} // namespace troupe::fuzz

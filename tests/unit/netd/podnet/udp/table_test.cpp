#include "config/base/random.hpp"
#include "netd/podnet/udp/table.hpp"
#include "tests/unit/netd/podnet/udp/packets.hpp"

#include <doctest/doctest.h>

namespace troupe::netd {
namespace {

ip_range range_from(const std::string& text) { return ip_range::parse(text).value(); }

struct known_table : udp_table {
  const carried_node self{{"10.99.0.1", "fd99::1"}, {"10.244.1.0/24", "fd44:0:0:1::/64"}};
  known_table() : udp_table({range_from("10.244.0.0/16"), range_from("fd44::/48")}) {
    apply({.self = self,
           .nodes = {{"both", {{{"10.99.0.2", "fd99::2"}, {"10.244.2.0/24", "fd44:0:0:2::/64"}}}},
                     {"narrow", {{{"fd99::3"}, {"10.244.2.128/25"}}}},
                     {"wide", {{{"10.99.0.4"}, {"10.244.0.0/22"}}}},
                     {"foreign", {{{"10.99.0.5"}, {"0.0.0.0/0"}}}},
                     {"within", {{{"10.244.2.6"}, {}}}},
                     {"nowhere", {{{"127.0.0.1", "text"}, {"10.244.7.0/24"}}}}},
           .whole = true});
  }
};

TEST_CASE("udp table: a packet goes to the node with the narrowest subnet") {
  using enum udp_way::kind;
  const known_table t;
  const std::vector<std::pair<std::string, udp_way>> rows{
    {"10.244.2.127", {send, range_from("10.99.0.2")}},
    {"10.244.2.128", {send, range_from("fd99::3")}},
    {"10.244.3.9", {send, range_from("10.99.0.4")}},
    {"fd44:0:0:2::9", {send, range_from("10.99.0.2")}},
    {"10.244.1.9", {unknown}},
    {"10.244.2.6", {unknown}},
    {"10.244.4.0", {unknown}},
    {"fd44:0:0:3::9", {unknown}},
    {"10.244.7.9", {no_family, range_from("10.244.7.0/24")}},
    {"192.0.2.1", {ignore}},
    {"ff02::2", {ignore}}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    CHECK(t.way_of(packet_between(row.first, row.first)) == row.second);
  }
}

TEST_CASE("udp table: only a node's own packets for this node's pods are taken") {
  const known_table t;
  struct row {
    std::string sender, from, to;
    bool taken;
  };
  for (const auto& r : std::vector<row>{{"10.99.0.2", "10.244.2.9", "10.244.1.9", true},
                                        {"10.99.0.2", "10.99.0.2", "10.244.1.9", true},
                                        {"10.99.0.2", "fd99::2", "fd44:0:0:1::9", true},
                                        {"fd99::2", "10.244.2.9", "10.244.1.1", true},
                                        {"10.99.0.9", "10.244.2.9", "10.244.1.9", false},
                                        {"10.99.0.1", "10.244.1.8", "10.244.1.9", false},
                                        {"10.99.0.2", "10.244.3.9", "10.244.1.9", false},
                                        {"10.99.0.2", "10.99.0.4", "10.244.1.9", false},
                                        {"10.99.0.4", "10.244.1.8", "10.244.1.9", false},
                                        {"10.99.0.5", "192.0.2.1", "10.244.1.9", false},
                                        {"10.99.0.2", "10.244.2.9", "10.244.3.9", false},
                                        {"10.99.0.2", "10.244.2.9", "10.99.0.1", false}}) {
    INFO(r.sender, ": ", r.from, " to ", r.to);
    auto packet = packet_between(r.from, r.to);
    CHECK(t.accepts(range_from(r.sender), packet) == r.taken);
    for (std::size_t size = 0; size < packet.size(); ++size)
      REQUIRE_FALSE(t.accepts(range_from(r.sender), packet_bytes{packet}.first(size)));
    packet.push_back(0);
    CHECK_FALSE(t.accepts(range_from(r.sender), packet));
  }
}

TEST_CASE("udp table: after any changes it answers as a search through all nodes does") {
  random_source random{7};
  const auto pods = range_from("10.244.0.0/16");
  udp_table t{{pods}};
  std::map<std::string, carried_node> all;
  for (int step = 0; step < 500; ++step) {
    carried_changes changes{.self = {{"10.99.0.100"}, {}}, .whole = random.chance(1, 40)};
    if (changes.whole)
      all.clear();
    const auto name = std::to_string(random.below(12));
    const int bits = static_cast<int>(random.between(17, 21));
    const carried_node node{{"10.99.0." + std::to_string(random.below(8))},
                            {pods.part(random.below(1U << (bits - 16)), bits).value().cidr()}};
    if (random.chance(1, 4)) {
      all.erase(name);
      changes.nodes[name] = std::nullopt;
    } else {
      changes.nodes[name] = all[name] = node;
    }
    t.apply(changes);
    const auto to = pods.address(random.below(65536));
    udp_way expected{.is = udp_way::kind::unknown};
    int longest = 0;
    for (const auto& [key, one] : all)
      if (const auto subnet = range_from(one.pod_cidrs[0]);
          subnet.holds(range_from(to)) && subnet.bits > longest) {
        longest = subnet.bits;
        expected = {udp_way::kind::send, range_from(one.addresses[0])};
      }
    CAPTURE(step);
    REQUIRE(t.way_of(packet_between(to, to)) == expected);
  }
}

TEST_CASE(
  "udp packet: an error quotes the packet, and never answers an error or a later fragment") {
  const std::vector<std::uint8_t> large(1400, 7);
  const auto v4 = [](std::uint8_t protocol, const std::vector<std::uint8_t>& payload) {
    return packet_between("10.244.1.2", "10.244.9.2", protocol, payload);
  };
  const auto v6 = [](std::uint8_t protocol, const std::vector<std::uint8_t>& payload) {
    return packet_between("fd44::2", "fd44::9", protocol, payload);
  };
  auto fragment = v4(17, large);
  fragment[7] = 1;
  const std::vector<std::pair<std::vector<std::uint8_t>, std::size_t>> rows{
    {v4(17, large), 576},
    {v6(17, large), 1280},
    {v4(1, {8}), 49},
    {v6(58, {128}), 89},
    {v6(44, {17, 0, 0, 1, 0, 0, 0, 0}), 96},
    {v4(1, {3}), 0},
    {v4(1, {}), 0},
    {v6(58, {1}), 0},
    {v6(60, {58, 0, 0, 0, 0, 0, 0, 0, 1}), 0},
    {v6(60, {58, 9, 0, 0, 0, 0, 0, 0}), 0},
    {v6(44, {17, 0, 0, 8, 0, 0, 0, 0}), 0},
    {fragment, 0},
    {packet_between("0.0.0.0", "10.244.9.2"), 0},
    {packet_between("fd44::2", "ff02::1"), 0}};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CAPTURE(i);
    const auto error = unreachable_for(rows[i].first);
    REQUIRE(error.size() == rows[i].second);
    if (error.empty())
      continue;
    CHECK(ends_of(error).value().to == ends_of(rows[i].first).value().from);
    CHECK(
      std::equal(error.begin() + (error[0] == 0x45 ? 28 : 48), error.end(), rows[i].first.begin()));
  }
}

} // namespace
} // namespace troupe::netd

// Which way two nodes choose for their pods, and what they report when it fails.
#include "config/base/effort.hpp"
#include "tests/unit/netd/podnet/fit_parts.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::netd {
namespace {

/// Its routes as "GATEWAY DEVICE", its carriers, and the bytes that pods leave to them.
std::string ways_in(const podnet_plan& plan) {
  texts out;
  for (const auto& r : plan.routes)
    out.push_back(r.device.empty() ? r.via : r.device);
  for (const auto& [subnet, p] : plan.peers)
    for (const auto mode : p ? p->by : std::vector<pod_mode>{})
      out.push_back(text(mode));
  out.push_back(std::to_string(plan.overhead));
  return joined(out, " ");
}

TEST_CASE("fit: the way to another node's pods follows from what both have published") {
  const offer indirect{pod_mode::vxlan, false, 8472, 84};
  const offer udp{.mode = pod_mode::udp, .udp_port = 8285};
  const offer bgp{.mode = pod_mode::bgp, .bgp_port = 179};
  const offer to_bgp{pod_mode::bgp, true, 8472, 84, 0, 179};
  const offer to_routes{pod_mode::routes, true, 8472, 84};
  struct row {
    offer own;
    std::optional<offer> its;
    std::string near;
    std::string far;
    bool released = false;
  };
  const std::string plain = "192.0.2.11 0";
  const std::string wrapped = "cbr0-vxlan vxlan 50";
  const std::vector<row> rows{{by_default, by_default, plain, wrapped},
                              {by_default, indirect, wrapped, wrapped},
                              {by_default, std::nullopt, plain, "0"},
                              {by_default, std::nullopt, plain, "0", true},
                              {indirect, by_default, plain, "vxlan 0", true}, // it was downgraded
                              {by_default, offer{pod_mode::vxlan, true, 4789, 84}, plain, "0"},
                              {by_default, offer{}, plain, "0"},
                              {by_default, to_routes, plain, wrapped},
                              {to_routes, to_routes, plain, "0"},
                              {udp, udp, plain, "udp 28"},
                              {udp, by_default, plain, "eth0 0"},
                              {bgp, bgp, "192.0.2.11 bgp 0", "bgp 0"},
                              {to_bgp, by_default, plain, wrapped},
                              {to_bgp, to_bgp, "192.0.2.11 bgp 0", "cbr0-vxlan vxlan bgp 50"}};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    auto ways_to = [&](const char* address) {
      auto other = node_at(address, 1, r.its);
      other.released = r.released;
      return ways_in(
        fit(of_n0, {{"n0", node_at("192.0.2.10", 0, r.own)}, {"n1", other}}, machine_with({}))
          .plan);
    };
    CHECK(ways_to("192.0.2.11") == r.near);
    CHECK(ways_to("172.16.0.5") == r.far);
  }
}

TEST_CASE(
  "fit: silence is reported with the fix of the pair's mode, and a family that nothing carries") {
  const std::pair<offer, const char*> rows[] = {
    {by_default, "UDP port 8472 pass between the nodes, or give the routers"},
    {{.mode = pod_mode::udp, .udp_port = 8285}, "UDP port 8285 pass"},
    {{.mode = pod_mode::bgp, .bgp_port = 179}, "bgpPeers"},
    {{}, "or put all nodes on one network"}};
  for (const auto& row : rows) {
    auto o = of_n0;
    o.accepts = row.first;
    node_networks both{{"n0", node_at("192.0.2.10", 0, row.first)},
                       {"n1", node_at("172.16.0.5", 1, row.first)}};
    both["n1"].second_pod_cidr = "fd00:0:0:1::/64";
    reaches probed;
    for (int i = 0; i < 3; ++i)
      probed.note("172.16.0.5", true, false);
    const auto f = fit(o, both, machine_with({}), probed);
    CHECK(
      summary(f)
      == (f.plan.overhead != 0 ? "NodesUnreachable" : "NodesUnreachable, PodFamilyUnreachable"));
    CHECK(f.findings.at(0).fix.find(row.second) != std::string::npos);
  }
}

TEST_CASE("fit: a link that drops pods' packets is reported by both ends, which stay fit") {
  struct row {
    void (*change)(node_network&);
    std::string findings{};
    int rounds = 3;
    bool node_answers = true;
  };
  const std::vector<row> rows{{[](node_network&) {}, "NodesUnreachable"},
                              {[](node_network& n) { n.created = {}; }, "NodesUnreachable"},
                              {[](node_network&) {}, "", 2},
                              {[](node_network&) {}, "", 3, false},
                              {[](node_network& n) { n.ready = false; }},
                              {[](node_network& n) { n.released = true; }},
                              {[](node_network& n) { n.offers.reset(); }}};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    auto other = node_at("192.0.2.11", 2);
    r.change(other);
    fitting f{of_n0};
    f.set_machine(machine_with({}));
    f.put({.nodes = {{"n0", node_at("192.0.2.10", 1)}, {"n1", other}}});
    for (int i = 0; i < r.rounds; ++i)
      for (const auto& n : f.to_probe())
        f.note_probe(n.address, r.node_answers, false);
    const auto now = f.now();
    CHECK(summary(now) == r.findings);
    CHECK_FALSE(now.plan.waits);
    for (const auto& one : now.findings) {
      CHECK(one.found.find("n1 (192.0.2.11)") != std::string::npos);
      CHECK(one.fix.find("directRouting: false") != std::string::npos);
    }
    f.note_probe(other.address, true, true);
    CHECK(f.now().findings.empty());
  }
}

TEST_CASE("fit: nodes that would use an overlay and share none are told both values") {
  struct row {
    offer own;
    offer its;
    std::string address;
    std::string said{};
  };
  const offer indirect{pod_mode::vxlan, false, 8472, 84};
  const std::vector<row> rows{
    {indirect, {pod_mode::vxlan, false, 8472, 99}, "192.0.2.11", "n1 (vxlanID 99, here 84)"},
    {by_default, {pod_mode::vxlan, true, 4789, 84}, "172.16.0.5", "(vxlanPort 4789, here 8472)"},
    {{pod_mode::udp, false, 0, 0, 1}, {pod_mode::udp, false, 0, 0, 2}, "192.0.2.11", "2, here 1"},
    {by_default, {pod_mode::vxlan, true, 8472, 99}, "192.0.2.11"}, // they need none
    {indirect, {pod_mode::udp, false, 8472, 84, 8285}, "192.0.2.11"},
    {indirect, offer{}, "192.0.2.11"}};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    const auto f =
      fit(of_n0, {{"n0", node_at("192.0.2.10", 0, r.own)}, {"n1", node_at(r.address, 1, r.its)}},
          machine_with({}));
    CHECK(summary(f) == (r.said.empty() ? "" : "OverlayDiffers"));
    for (const auto& one : f.findings)
      CHECK(one.found.find(r.said) != std::string::npos);
  }
}

TEST_CASE(
  "fit: among 5,000 far nodes, one round of probes lets a new node start, and a peer costs one") {
  auto o = of_n0;
  o.cluster_cidr = "10.0.0.0/10";
  fitting f{o};
  f.set_machine(machine_with({}));
  auto numbered = [](int i) {
    const auto n = static_cast<std::uint32_t>(i);
    auto out = node_at(i == 0 ? "192.0.2.10" : address_in("172.16.0.0/16", n), 5000 - i);
    out.pod_cidr = address_in("10.0.0.0/10", n * 256) + "/24";
    return out;
  };
  node_changes all{.whole = true};
  for (int i = 0; i < 5000; ++i)
    all.nodes["n" + std::to_string(i)] = numbered(i);
  f.put(all);
  CHECK(f.take_plan().peers.size() == 4999);
  CHECK(f.now().plan.waits);
  for (const auto& n : f.to_probe())
    f.note_probe(n.address, true, true);
  CHECK_FALSE(f.now().plan.waits);
  const auto visited = effort::spent.visited;
  f.put({.nodes = {{"new", numbered(5000)}}});
  CHECK(ways_in(f.take_plan()) == "cbr0-vxlan vxlan 50");
  CHECK(effort::spent.visited - visited == 1);
}

} // namespace
} // namespace troupe::netd

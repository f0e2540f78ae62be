// Upgrades, downgrades and changes of the pod network, with real packets.
#include "tests/unit/netd/podnet/overlay_parts.hpp"

#include <net/if.h>
#include <netinet/tcp.h>

namespace troupe::netd {
namespace {

TEST_CASE("overlay: routers keep carrying an upgraded cluster, whose site blocks VXLAN") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.machine(1);
  auto& n2 = s.machine(2);
  s.teach_router();
  run_in(s.router, block_vxlan);
  for (auto& n : s.nodes) {
    const inside there{n.ns};
    n.record.released = true;
    REQUIRE(host_gateway{n.options}.apply({.self = n.record}).has_value());
  }
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  const connection old{a.ns, b.ns, b.addresses[0]};
  for (auto* n : {&n1, &n2, &n1}) { // the last is a restart
    n->start();
    s.settle();
    CHECK((n1.sends_by("eth0", b) && n2.sends_by("eth0", a) && old.carries()));
  }
  s.check();
  CHECK(s.findings() == "");

  // Nothing leads to a new node's pods. Then the router learns them, and later lets VXLAN pass.
  auto& n3 = s.machine(2);
  n3.record.ready = false;
  n3.start();
  s.settle();
  s.teach_router();
  REQUIRE(s.check_until([&] {
    return read_routed(n1.options)->contains("n3") && read_routed(n3.options)->contains("n1");
  }));
  CHECK(s.findings() == "");
  n3.record.ready = true;
  auto& c = n3.new_pod();
  CHECK(meet(a, c));
  run_in(s.router, "ip route delete 10.244.1.0/24");
  REQUIRE(s.check_until([&] { return n1.reasons() == "PodsUnreachable"; }));
  CHECK(n1.found[0].fix.starts_with("let UDP port 8472 pass"));
  run_in(s.router, "nft delete table inet t");
  REQUIRE(s.check_until([&] { return s.findings().empty(); }));
  CHECK((meet(a, c) && old.carries()));
  const connection clamped{b.ns, a.ns, a.addresses[0]}; // both pods have 1500 bytes
  int segment = 0;
  socklen_t size = sizeof segment;
  getsockopt(clamped.client(), IPPROTO_TCP, TCP_MAXSEG, &segment, &size);
  CHECK((segment > 1300 && segment <= 1410));
}

TEST_CASE("overlay: a node that was downgraded is still heard, and has no address that collides") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.join(1);
  auto& n2 = s.join(2);
  s.teach_router();
  s.check();
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  const connection old{a.ns, b.ns, b.addresses[0]};
  n2.stop();
  n2.record.released = true;
  s.settle();
  CHECK((n1.sends_by("eth0", b) && n2.sends_by(vxlan_device, a) && old.carries()));
  CHECK(run_in(n2.ns, "ip -4 route show table local dev cbr0-vxlan").empty());
  run_in(n2.ns, "ip link delete cbr0-vxlan"); // as a reboot does
  CHECK(old.carries());
}

TEST_CASE("overlay: a change of mode rolls over the nodes without a cut, also behind firewalls") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.join(1);
  auto& n2 = s.join(1);
  auto& n3 = s.join(2);
  s.check();
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  auto& c = n3.new_pod();
  run_in(n3.ns, "nft 'table inet f { chain i { type filter hook input priority 0; policy drop; ct "
                "state established accept; }; }'");
  s.check();
  const connection near{a.ns, b.ns, b.addresses[0]};
  const connection far{a.ns, c.ns, c.addresses[0]};
  const std::vector<std::pair<pod_mode, const char*>> steps{{pod_mode::udp, udp_device},
                                                            {pod_mode::vxlan, vxlan_device},
                                                            {pod_mode::routes, "eth0"},
                                                            {pod_mode::vxlan, vxlan_device}};
  for (const auto& step : steps) {
    CAPTURE(text(step.first));
    if (step.first == pod_mode::routes)
      s.teach_router();
    for (auto& n : s.nodes) {
      n.options.accepts.mode = step.first;
      n.start();
      s.settle();
      REQUIRE((near.carries() && far.carries()));
      s.check();
      REQUIRE((near.carries() && far.carries()));
    }
    offer alone = n1.options.accepts;
    for (const auto mode : carried_modes)
      alone = mode == step.first ? alone : alone.without(mode);
    REQUIRE(s.check_until([&] {
      return std::ranges::all_of(s.nodes, [&](auto& n) { return n.record.offers == alone; });
    }));
    CHECK(s.findings() == "");
    CHECK((n1.sends_by(step.second, c) && n3.sends_by(step.second, a) && far.carries()));
    CHECK(has_vxlan_device(n3) == (step.first == pod_mode::vxlan));
  }
  const auto rules = run_in(n3.ns, "nft list table inet f");
  CHECK((rules.find("8472") != std::string::npos && rules.find("8285") == std::string::npos));
}

TEST_CASE(
  "overlay: BGP takes over from VXLAN once it has routes, and a new node speaks it unasked") {
  if (!can_run_sites())
    return;
  if (!std::filesystem::exists("/usr/sbin/bird")) {
    MESSAGE("skipped: needs BIRD 2");
    return;
  }
  site s;
  auto& n1 = s.machine(1);
  auto& n2 = s.machine(1);
  const auto before = n1.state();
  for (auto& n : s.nodes) {
    n.options.accepts.direct = false;
    n.start();
  }
  s.settle();
  s.check();
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  const connection old{a.ns, b.ns, b.addresses[0]};
  CHECK(n1.sends_by(vxlan_device, b));
  for (auto& n : s.nodes) {
    n.options.accepts.mode = pod_mode::bgp;
    n.start();
    s.settle();
  }
  REQUIRE(s.check_until([&] {
    REQUIRE(old.carries());
    return !has_vxlan_device(n1) && !has_vxlan_device(n2);
  }));
  auto has_learned = [&](const char* subnet) {
    return run_in(n1.ns, "ip route show table 8479").find(subnet) != std::string::npos;
  };
  CHECK((has_learned("10.244.2.0/24") && old.carries()));
  s.join(1);
  CHECK(s.check_until([&] { return has_learned("10.244.3.0/24"); }));
  CHECK(s.findings() == "");
  const inside there{n1.ns};
  n1.stop();
  CHECK(remove_network(n1.options).has_value());
  CHECK(n1.state() == before);
}

TEST_CASE(
  "overlay: a mode that the machine lacks is refused, but the default starts with a finding") {
  const carrier_kind lacking{
    []() -> result<std::shared_ptr<carrier>> { return failure{.message = "no module"}; },
    [] { return result<void>{}; }};
  auto open = [&](pod_mode mode, bool direct) {
    return carrier_set::open(
      {.accepts = {mode, direct, 8472, 84, 8285, 179}},
      {{pod_mode::vxlan, lacking}, {pod_mode::udp, lacking}, {pod_mode::bgp, lacking}});
  };
  for (const auto mode : carried_modes)
    CHECK(open(mode, mode != pod_mode::vxlan).error().message == "no module");
  const auto usual = open(pod_mode::vxlan, true).value();
  CHECK(usual->offered() == offer{});
  CHECK(usual->look().at(0).reason == "OverlayUnavailable");
  CHECK(open(pod_mode::routes, true).value()->look().empty());
}

} // namespace
} // namespace troupe::netd

// Pod networks with real packets: n1 and n2 on one segment, n3 behind a router.
#include "config/base/effort.hpp"
#include "tests/unit/netd/podnet/overlay_parts.hpp"

#include <net/if.h>
#include <netinet/tcp.h>

namespace troupe::netd {
namespace {

/// A datagram "in" from 10.244.1.2 to 10.244.3.2:9000, as VXLAN 84 carries it to n3.
std::string wrapped_for_n3() {
  const std::vector<std::uint8_t> bytes{8,    0,    0,    0,    0, 0,  84, 0, // VXLAN
                                        6,    0x54, 10,   244,  3, 0,  6,  0x54, 10,  244,
                                        1,    0,    8,    0, // Ethernet
                                        0x45, 0,    0,    30,   0, 0,  0,  0,    64,  17,
                                        0x60, 0xe4, 10,   244,  1, 2,  10, 244,  3,   2,    // IPv4
                                        0x23, 0x28, 0x23, 0x28, 0, 10, 0,  0,    'i', 'n'}; // UDP
  return {bytes.begin(), bytes.end()};
}

TEST_CASE("overlay: one link needs none; a far node gets VXLAN, also from pods that ran before") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.join(1);
  auto& n2 = s.join(1);
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  const connection old{a.ns, b.ns, b.addresses[0]};
  CHECK(a.mtu() == 1500);
  CHECK_FALSE(has_vxlan_device(n1));
  CHECK(run_in(n1.ns, "nft list ruleset").empty());

  auto& n3 = s.join(2);
  s.check();
  CHECK(s.findings() == "");
  auto& c = n3.new_pod();
  CHECK(c.mtu() == 1450);
  CHECK(n1.sends_by("eth0", b));
  CHECK(old.carries());
  CHECK((meet(a, c) && meet(c, a) && meet(b, c)));
  for (const auto size : {1472U, 9000U})
    CHECK((datagram_passes(a, c, size) && datagram_passes(c, a, size)));
  auto& later = n1.new_pod();
  CHECK(datagram_passes(a, later, 1472)); // with 1450 the bridge would drop it
  CHECK(connection{n1.ns, c.ns, c.addresses[0]}.source() == "10.244.1.1");

  run_in(n1.ns, any_proxy);
  const connection outside{s.router, c.ns, n1.record.address, 30080};
  CHECK(outside.source() == "10.244.1.1");
  CHECK(outside.carries());

  n1.start();
  s.settle();
  s.check();
  CHECK(s.findings() == "");
  CHECK(outside.carries());

  n3.stop();
  n3.record.address.clear();
  s.settle();
  CHECK_FALSE(has_vxlan_device(n1));
  CHECK(run_in(n2.ns, "nft list ruleset").empty());
  CHECK(old.carries());
}

TEST_CASE(
  "overlay: a Service leads to a far pod from a pod, the node and outside, in both families") {
  if (!can_run_sites())
    return;
  site s{{ip_family::v4, ip_family::v6}, {ip_family::v4, ip_family::v6}};
  auto& n1 = s.machine(1);
  const auto before = n1.state();
  n1.start();
  auto& n2 = s.join(2);
  REQUIRE(s.check_until([&] { return std::filesystem::exists(n2.options.cni_file); }));
  auto& a = n1.new_pod();
  auto& b = n2.new_pod();
  const std::vector<std::string> services{"10.200.0.20", "fd00:96::20"};
  proxy_choice choice{.data_dir = n1.data.path};
  std::vector<service_route> routes;
  for (std::size_t i = 0; i < 2; ++i) {
    const auto family = s.of_pods[i];
    choice.families.push_back({.cluster_cidr = pod_ranges(n1.options)[i],
                               .service_cidr = i == 0 ? "10.200.0.0/16" : "fd00:96::/112",
                               .family = family});
    routes.push_back(
      {.name = "default/web:",
       .ways = {{.address = services[i], .port = 80, .endpoints = {{b.addresses[i], 8080}}},
                {.port = 30080, .endpoints = {{b.addresses[i], 8080}}, .masquerade = true}},
       .family = family});
  }
  route_changes all;
  all.services["default/web"] = std::make_shared<const std::vector<service_route>>(routes);
  const inside there{n1.ns};
  for (const auto kind : {proxy_kind::nftables, proxy_kind::iptables}) {
    choice.kind = kind;
    REQUIRE(open_proxy(choice).value()->apply(all).has_value());
    for (std::size_t i = 0; i < 2; ++i) {
      auto seen = [&](const space& from, const std::string& at, std::uint16_t port) {
        const connection c{from, b.ns, at, port};
        return c.carries() ? c.source() : "";
      };
      const auto gateway = gateway_of(subnets_of(n1.options, n1.record)[i]);
      CHECK(seen(a.ns, services[i], 80) == a.addresses[i]);
      CHECK(seen(n1.ns, services[i], 80) == gateway);
      CHECK(seen(s.router, addresses_of(n1.record)[i], 30080) == gateway);
    }
  }
  n1.stop();
  CHECK(remove_network(n1.options).has_value());
  CHECK(n1.state() == before);
}

TEST_CASE("overlay: only a peer's device gets packets in, and what is removed comes back") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.join(1);
  s.join(1);
  auto& n3 = s.join(2);
  s.check();
  auto& a = n1.new_pod();
  auto& c = n3.new_pod();
  run_in(n1.ns, any_proxy);
  const plug in{c.ns, SOCK_DGRAM, c.addresses[0], 9000};
  REQUIRE((in.listens() && meet(a, c)));
  auto gets_in = [&](const space& from, const std::string& at) {
    plug{from, SOCK_DGRAM, at, 8472}.put(wrapped_for_n3());
    plug{a.ns, SOCK_DGRAM, c.addresses[0], 9000}.put("end");
    const auto first = in.take();
    return first != "end" && !in.take().empty();
  };
  const std::vector<std::pair<const space*, std::string>> others{
    {&s.router, n3.record.address}, {&a.ns, n3.record.address}, {&n1.ns, n3.record.address},
    {&c.ns, n3.record.address},     {&c.ns, "10.244.3.1"},      {&a.ns, "10.244.3.1"}};
  for (const auto& one : others)
    CHECK_MESSAGE(!gets_in(*one.first, one.second), (&one - others.data()));
  for (const auto* n : {&n1, &n3})
    run_in(n->ns, "nft delete table inet troupe-overlay");
  for (const auto& one : others) { // so it was the guard
    plug{*one.first, SOCK_DGRAM, one.second, 8472}.put(wrapped_for_n3());
    CHECK_MESSAGE(in.take() == "in", (&one - others.data()));
  }
  s.check();
  CHECK(n3.reasons() == "NetworkRepaired");
  CHECK_FALSE(gets_in(a.ns, n3.record.address));

  for (const char* harm :
       {"ip link delete cbr0-vxlan", "ip link set cbr0-vxlan down",
        "ip link set cbr0-vxlan address 02:00:00:00:00:01", "ip link set cbr0-vxlan mtu 1000",
        "ip address flush dev cbr0-vxlan", "ip route delete 10.244.1.0/24",
        "ip neigh delete 10.244.1.0 dev cbr0-vxlan",
        "bridge fdb delete 06:54:0a:f4:01:00 dev cbr0-vxlan",
        "nft 'delete element inet troupe-overlay by_vxlan4 { 10.99.1.11 }'",
        "nft flush chain inet troupe-overlay output", "ip link delete cbr0"}) {
    const std::string done{harm};
    CAPTURE(done);
    run_in(n3.ns, done);
    const inside there{n3.ns};
    n3.found = n3.process->look_at_network();
    CHECK(n3.reasons() == "NetworkRepaired");
    REQUIRE(meet(a, c));
  }
  s.check();
  CHECK(s.findings() == "");

  run_in(n3.ns, "ip link delete cbr0-vxlan");
  {
    const plug other{n3.ns, SOCK_DGRAM, "0.0.0.0", 8472};
    REQUIRE(other.listens());
    s.check();
    CHECK(s.findings().find("n3 OverlayFailed: listen for VXLAN at UDP port 8472")
          != std::string::npos);
  }
  CHECK(s.check_until([&] { return s.findings().empty(); }));
  CHECK(meet(a, c));
}

TEST_CASE("overlay: a pod that is masqueraded to its node's address and port stays out of udp") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.machine(1);
  s.machine(1);
  auto& n3 = s.machine(2);
  for (auto& n : s.nodes) {
    n.options.accepts.mode = pod_mode::udp;
    n.start();
  }
  s.settle();
  REQUIRE(s.check_until([&] { return std::filesystem::exists(n3.options.cni_file); }));
  auto& a = n1.new_pod();
  auto& c = n3.new_pod();
  CHECK(c.mtu() == 1472);
  run_in(n1.ns, "nft 'table ip p { chain b { type nat hook postrouting priority 100; ip saddr "
                "10.244.0.0/16 oifname eth0 masquerade; }; }'");
  const plug in{c.ns, SOCK_DGRAM, c.addresses[0], 9000};
  const plug own{a.ns, SOCK_DGRAM, "0.0.0.0", 8285};
  const plug there{a.ns, SOCK_DGRAM, n3.record.address, 8285};
  REQUIRE((in.listens() && own.listens() && meet(a, c)));
  const auto packet = wrapped_for_n3().substr(22);
  own.put(packet, there);
  plug{a.ns, SOCK_DGRAM, c.addresses[0], 9000}.put("end");
  CHECK(in.take() == "end");
  run_in(n1.ns, "nft delete table inet troupe-overlay"); // so it was the guard
  own.put(packet, there);
  CHECK(in.take() == "in");
}

TEST_CASE("overlay: the kernel gets 5,000 peers, and one more changes nothing of the others") {
  if (!can_run_sites())
    return;
  site s;
  auto& n1 = s.machine(1);
  n1.options.cluster_cidr = "10.128.0.0/9";
  n1.start();
  auto numbered = [](std::uint32_t i) {
    return node_network{.address = address_in("10.99.128.0/17", i),
                        .pod_cidr = address_in("10.128.0.0/9", i * 256) + "/24",
                        .offers = offer{pod_mode::vxlan, true, 8472, 84}};
  };
  node_changes all{.whole = true};
  for (std::uint32_t i = 1; i <= 5000; ++i)
    all.nodes["far" + std::to_string(i)] = numbered(i);
  n1.record.offers = numbered(0).offers;
  all.nodes["n1"] = n1.record;
  const inside there{n1.ns};
  const auto pods = n1.process->as_pod_network();
  REQUIRE(pods->apply(all).has_value());
  bool alone = false; // the kernel tells of a link's carrier a little later
  for (std::uint32_t i = 5001; i <= 5010; ++i) {
    const auto visited = effort::spent.visited;
    REQUIRE(pods->apply({.nodes = {{"last", numbered(i)}}}).has_value());
    alone |= effort::spent.visited <= visited + 2;
  }
  CHECK(alone);
  CHECK(n1.process->look_at_network().empty());
  CHECK(run_in(n1.ns, "ip route show dev cbr0-vxlan | wc -l; ip -4 neigh show dev cbr0-vxlan | wc "
                      "-l; bridge fdb show dev cbr0-vxlan | wc -l; "
                      "nft list set inet troupe-overlay by_vxlan4 | grep -o '10[.]99' | wc -l")
        == "5001\n5001\n5001\n5001\n");
}

TEST_CASE("overlay: a machine that begins to forward IPv6 keeps its router's default route") {
  if (!can_run_sites())
    return;
  site s{.of_pods = {ip_family::v4, ip_family::v6}};
  auto& n1 = s.machine(1);
  auto has_route = [&] { return !run_in(n1.ns, "ip -6 route show proto ra").empty(); };
  REQUIRE(s.check_until([&] {
    const inside there{s.router};
    const int fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
    const int hops = 255;
    setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof hops);
    sockaddr_in6 all{.sin6_family = AF_INET6, .sin6_scope_id = if_nametoindex("lan1")};
    inet_pton(AF_INET6, "ff02::1", &all.sin6_addr);
    const std::array<std::uint8_t, 16> advertisement{134, 0, 0, 0, 64, 0, 0x20, 0}; // for 8,192 s
    sendto(fd, advertisement.data(), advertisement.size(), 0, reinterpret_cast<sockaddr*>(&all),
           sizeof all);
    close(fd);
    return has_route();
  }));
  n1.start();
  s.settle();
  CHECK(run_in(n1.ns, "cat /proc/sys/net/ipv6/conf/all/forwarding") == "1\n");
  CHECK(has_route());
}

TEST_CASE(
  "overlay: each family of pods over each of nodes, with its MTU, and removed without a trace") {
  if (!can_run_sites())
    return;
  constexpr auto v4 = ip_family::v4;
  constexpr auto v6 = ip_family::v6;
  struct row {
    std::vector<ip_family> of_nodes;
    std::vector<ip_family> of_pods;
    const char* link;
    std::uint32_t set; // podMTU
    std::uint32_t mtu;
    const char* near; // the interface to a neighbour's pods of the last family
  };
  const std::vector<row> rows{{{v4}, {v4, v6}, "1500", 0, 1450, vxlan_device},
                              {{v6}, {v6}, "9000", 0, 8930, "eth0"},
                              {{v4, v6}, {v6, v4}, "1500", 1300, 1300, "eth0"}};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    site s{r.of_nodes, r.of_pods, r.link};
    auto& n1 = s.machine(1);
    auto& n2 = s.machine(1);
    auto& n3 = s.machine(2);
    const auto before = n1.state();
    for (auto& n : s.nodes) {
      n.options.pod_mtu = r.set;
      n.start();
    }
    s.settle();
    REQUIRE(s.check_until([&] {
      return std::ranges::all_of(
        s.nodes, [](auto& n) { return std::filesystem::exists(n.options.cni_file); });
    }));
    CHECK(s.findings() == "");
    auto& a = n1.new_pod();
    auto& b = n2.new_pod();
    auto& c = n3.new_pod();
    CHECK(run_in(n1.ns, "ip -6 address show tentative dev cbr0").empty());
    CHECK(
      run_in(n1.ns,
             "cd /proc/sys/net/ipv6/conf; cat eth0/accept_ra cbr0/accept_ra cbr0-vxlan/accept_ra")
      == "2\n0\n0\n");
    CHECK(a.addresses.size() == r.of_pods.size());
    CHECK(c.mtu() == r.mtu);
    CHECK(n1.sends_by(r.near, b, r.of_pods.size() - 1));
    CHECK((meet(a, b) && meet(a, c) && meet(c, b)
           && datagram_passes(a, c, 20'000, r.of_pods.size() - 1)));
    const inside there{n1.ns};
    if (r.set == 0) {
      n1.stop();
      CHECK(remove_network(n1.options).has_value());
    } else {
      n1.pods.clear();
      CHECK(n1.process->as_pod_network()->close().has_value());
      run_in(n1.ns,
             "for l in $(ip -br link | grep -o '^veth[^@]*'); do ip link delete $l || :; done");
    }
    CHECK(n1.state() == before);
  }
}

TEST_CASE("host ports: those of a dual-stack pod are restored in both families, and removed") {
  if (!can_run_sites())
    return;
  site s{{ip_family::v4, ip_family::v6}, {ip_family::v4, ip_family::v6}};
  auto& n1 = s.machine(1);
  const auto before = n1.state();
  n1.start();
  s.settle();
  auto& a = n1.new_pod();
  const auto file = n1.options.results + "/troupe-p1";
  auto record = read_json(file);
  record["containerId"] = "p1";
  record["capabilityArgs"]["portMappings"] = {
    {{"HostPort", 8081}, {"ContainerPort", 8080}, {"Protocol", "tcp"}, {"HostIP", ""}}};
  std::ofstream{file} << record.dump();
  for (const char* harm : {":", "ip6tables -t nat -F", "iptables -t nat -F"}) {
    run_in(n1.ns, harm);
    s.check();
    CHECK(n1.reasons() == "NetworkRepaired");
    for (const auto& address : addresses_of(n1.record))
      CHECK(connection{s.router, a.ns, address, 8081}.carries());
    s.check();
    CHECK(s.findings() == "");
  }
  const inside there{n1.ns};
  n1.stop();
  CHECK(remove_network(n1.options).has_value());
  CHECK(n1.state() == before);
}

} // namespace
} // namespace troupe::netd

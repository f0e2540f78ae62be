#include "netd/podnet/udp/overlay.hpp"
#include "tests/unit/netd/podnet/routed_site.hpp"
#include "tests/unit/netd/podnet/udp/packets.hpp"

namespace troupe::routed {
namespace {

/// A node's program.
struct wrapping_node {
  const space& in;
  std::shared_ptr<netd::udp_overlay> overlay = netd::make_udp_overlay({pod_ranges}).value();
  std::jthread turns = at(in, [this] {
    return std::jthread{[this](const std::stop_token& stop) {
      while (!stop.stop_requested() && overlay->carry(stop, 10s)) {
      }
    }};
  });

  explicit wrapping_node(const space& where) : in(where) {}
  result<void> apply(const netd::carried_changes& changes) const {
    return at(in, [&] { return overlay->apply(changes); });
  }
};

struct wrapping_site : site {
  std::map<int, wrapping_node> programs;
  const wrapping_node& start(int n, const netd::carried_changes& view) {
    programs.erase(n);
    const auto& out = programs.emplace(n, node(n)).first->second;
    const auto done = out.apply(view);
    INFO((done ? "" : done.error().message));
    REQUIRE(done);
    return out;
  }
  std::string mtu() const {
    return shell(node(1), "ip link show troupe-udp | grep -o 'mtu [0-9]*'");
  }
};

int error_from(const site& s, const std::string& address) {
  const auto client = bound(s.pod(1), SOCK_DGRAM, pod_address(1, family_of(address)));
  socket_place to{address, 9};
  REQUIRE(connect(client.get(), to.get(), to.size) == 0);
  // Only for TCP does the kernel pass such errors on without being asked.
  const int on = 1;
  setsockopt(client.get(), IPPROTO_IP, IP_RECVERR, &on, sizeof on);
  setsockopt(client.get(), IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof on);
  send(client.get(), "?", 1, 0);
  return is_ready(client, POLLIN) ? error_of(client) : 0;
}

TEST_CASE("udp overlay: pods meet across a router, in both families within both") {
  if (!may_make_spaces())
    return;
  wrapping_site s;
  for (const auto outer : both_families) {
    for (const int n : {1, 2, 3}) {
      auto view = view_of(n);
      view.self.addresses = {node_address(n, outer)};
      s.start(n, view);
    }
    CHECK(s.mtu() == (outer == ip_family::v4 ? "mtu 1472\n" : "mtu 1452\n"));
    for (const auto f : both_families) {
      check_all_pods_meet(s, f); // whose MTU is 1500: they learn the smaller one
      CHECK(connection{s, s.node(1), 3, f}.carries());
    }
    CHECK(shell(s.node(1), "nstat -asz IpFragCreates Ip6FragCreates | awk '/Frag/ {printf $2}'")
          == "00");
    CHECK(s.programs.at(3).overlay->counts().refused == 0);
  }
  CHECK(error_from(s, "10.244.9.2") == ENETUNREACH);
  CHECK(error_from(s, "fd44:0:0:9::2") == ENETUNREACH);
  REQUIRE(s.programs.at(1).apply({.self = node_of(1), .nodes = {{"n3", std::nullopt}}}));
  CHECK(error_from(s, pod_address(3, ip_family::v4)) == ENETUNREACH);
  CHECK(s.programs.at(1).overlay->counts().unreachable == 3);
}

TEST_CASE(
  "udp overlay: connections survive a restart and a deleted device; removal leaves nothing") {
  if (!may_make_spaces())
    return;
  wrapping_site s;
  const auto before = network_of(s.node(1));
  for (const int n : {1, 2, 3})
    s.start(n, view_of(n));
  const connection v4{s, s.pod(1), 3, ip_family::v4};
  const connection v6{s, s.pod(3), 1, ip_family::v6};
  s.programs.erase(1);
  for (const auto* c : {&v4, &v6}) // lost, and repeated by TCP
    REQUIRE(send(c->client.get(), "!", 1, 0) == 1);
  CHECK(shell(s.node(1), "ip route get 10.244.3.2").find("troupe-udp") != std::string::npos);
  const auto& one = s.start(1, view_of(1));
  for (const auto* c : {&v4, &v6}) {
    char got = 0;
    CHECK((is_ready(c->server, POLLIN) && read(c->server.get(), &got, 1) == 1 && got == '!'));
  }
  CHECK(at(one.in, [&] { return one.overlay->look(); }).empty());

  for (const auto* harm : {"ip link delete troupe-udp", "ip link set troupe-udp down",
                           "ip route delete 10.244.0.0/16", "ip link set troupe-udp mtu 1300"}) {
    CAPTURE(harm);
    shell(s.node(1), harm);
    REQUIRE(finds(one.in, *one.overlay, "NetworkRepaired"));
    CHECK((v4.carries() && v6.carries()));
  }

  auto moved = view_of(1);
  moved.self.pod_cidrs = {"10.244.8.0/24"};
  REQUIRE(one.apply(moved));
  CHECK(shell(s.node(1), "ip -o address show troupe-udp scope global | awk '{print $4}'")
        == "10.244.8.1/32\n");

  REQUIRE(at(one.in, [&] { return one.overlay->remove(); }));
  CHECK(at(one.in, [&] { return one.overlay->look(); }).empty());
  CHECK(network_of(s.node(1)) == before);
  CHECK(until([&] { return shell(s.node(1), "ss -Huan").empty(); }));
  CHECK(at(one.in, netd::remove_udp_overlay));
}

TEST_CASE("udp overlay: a plain route takes over from it and hands back without a gap") {
  if (!may_make_spaces())
    return;
  wrapping_site s;
  const auto& one = s.start(1, view_of(1));
  s.start(2, view_of(2));
  const rally game{s, 1, 2, ip_family::v4};
  REQUIRE(game.goes_on());
  shell(s.node(1), "ip route add 10.244.2.0/24 via 10.99.1.12");
  REQUIRE(game.goes_on());
  const auto sent = one.overlay->counts().sent;
  REQUIRE(game.goes_on());
  CHECK(one.overlay->counts().sent == sent);
  shell(s.node(1), "ip route delete 10.244.2.0/24");
  REQUIRE(game.goes_on());
  CHECK(until([&] { return one.overlay->counts().sent > sent; }));
}

TEST_CASE("udp overlay: it refuses what is not a node's own, and says what it cannot do") {
  if (!may_make_spaces())
    return;
  wrapping_site s;
  const auto& one = s.start(1, view_of(1));
  const auto stranger = bound(s.router, SOCK_DGRAM, "10.99.1.1", 8285);
  const auto member = bound(s.node(2), SOCK_DGRAM, "10.99.1.12", 8285);
  const auto other_port = bound(s.node(2), SOCK_DGRAM, "10.99.1.12", 8286);
  auto offer = [](const owned_fd& by, const std::vector<std::uint8_t>& payload) {
    socket_place to{"10.99.1.11", 8285};
    REQUIRE(sendto(by.get(), payload.data(), payload.size(), 0, to.get(), to.size) >= 0);
  };
  const auto good = netd::packet_between("10.244.2.2", "10.244.1.2");
  offer(stranger, good);
  offer(other_port, good);
  offer(member, {});
  offer(member, netd::packet_between("10.244.3.2", "10.244.1.2"));
  offer(member, netd::packet_between("10.244.2.2", "10.99.1.1"));
  offer(member, good);
  CHECK(
    until([&] { return one.overlay->counts() == netd::udp_counts{.received = 1, .refused = 5}; }));

  const wrapping_node two{s.node(2)};
  const auto taken = two.apply(view_of(2));
  REQUIRE_FALSE(taken);
  CHECK(taken.error().message.find("udpOverlayPort") != std::string::npos);
  CHECK(finds(two.in, *two.overlay, "OverlayFailed"));

  shell(s.node(1), "ip route delete default");
  const rally unheard{s, 1, 3, ip_family::v4};
  CHECK(finds(one.in, *one.overlay, "send to 10.99.2.13"));
}

} // namespace
} // namespace troupe::routed

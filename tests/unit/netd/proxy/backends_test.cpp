// What the user-space proxy is told, and whom it tries.
#include "config/base/random.hpp"
#include "netd/proxy/userspace/backends.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::userspace {
namespace {

peer peer_at(const std::string& ip, std::uint16_t port) { return {*ip_range::parse(ip), port}; }
peer backend(int n) { return peer_at("10.244.2." + std::to_string(n), 8080); }
flow flow_from(const std::string& ip, protocol over = protocol::tcp, std::uint16_t port = 40000) {
  return {over, peer_at(ip, port), peer_at("10.96.0.20", 80)};
}

backends with_three(way_change c = {}) {
  backends out{*ip_range::parse("10.244.0.0/16")};
  c.at = {"10.96.0.20", 80};
  c.added = {{"10.244.2.1", 8080}, {"10.244.2.2", 8080}, {"10.244.2.3", 8080}};
  out.change(c);
  return out;
}

TEST_CASE("proxy backends: the shadow of the pods is a reserved range of their size") {
  for (const auto& [pods, shadow] : {std::pair{"10.244.0.0/16", "250.244.0.0/16"},
                                     {"100.64.0.0/10", "244.64.0.0/10"},
                                     {"240.0.0.0/8", "248.0.0.0/8"},
                                     {"fd00:10:244::/56", "100:10:244::/56"}})
    CHECK(shadow_of(*ip_range::parse(pods)).cidr() == shadow);
}

TEST_CASE("proxy backends: they take turns, and one that failed is tried last for a while") {
  auto all = with_three();
  const auto f = flow_from("10.244.1.2");
  const auto counts = [&](duration now) {
    std::map<peer, int> out;
    for (int i = 0; i < 6; ++i)
      ++out[all.pick(f, {}, now)->endpoint];
    return out;
  };
  const std::map<peer, int> even{{backend(1), 2}, {backend(2), 2}, {backend(3), 2}};
  CHECK(counts(0s) == even);
  all.failed(backend(2), 1s);
  CHECK(counts(2s) == std::map<peer, int>{{backend(1), 3}, {backend(3), 3}});
  CHECK(all.pick(f, {backend(1), backend(3)}, 2s)->endpoint == backend(2));
  CHECK_FALSE(all.pick(f, {backend(1), backend(2), backend(3)}, 2s));
  CHECK(counts(1s + backends::suspicion) == even);
}

TEST_CASE("proxy backends: only a pod keeps its address, and not to itself or when masqueraded") {
  const auto from = [](backends all, const char* client) {
    const auto chosen = all.pick(flow_from(client), {}, 0s);
    return chosen->from ? chosen->from->text() : "the node";
  };
  CHECK(from(with_three(), "10.244.1.2") == "250.244.1.2");
  CHECK(from(with_three(), "10.244.2.1") == "the node");
  CHECK(from(with_three(), "192.0.2.7") == "the node");
  CHECK(from(with_three({.masquerade = true}), "10.244.1.2") == "the node");
}

TEST_CASE("proxy backends: a client with affinity stays until its endpoint fails or time is over") {
  auto all = with_three({.sticky_seconds = 100});
  const auto f = flow_from("10.244.1.2");
  const auto first = all.pick(f, {}, 0s)->endpoint;
  CHECK(with_three({.sticky_seconds = 100})
          .pick(flow_from("10.244.1.2", protocol::tcp, 7), {}, 0s)
          ->endpoint
        == first);
  const auto second = all.pick(f, {first}, 0s)->endpoint;
  all.succeeded(f, second, 0s);
  CHECK(all.pick(f, {}, 99s)->endpoint == second);
  CHECK(all.pick(f, {second}, 99s)->endpoint != second);
  CHECK(all.pick(f, {}, 101s)->endpoint == first);
  all.change(
    {.at = {"10.96.0.20", 80}, .sticky_seconds = 100, .gone = {{second.address.text(), 8080}}});
  CHECK(all.pick(f, {}, 99s)->endpoint != second);
}

TEST_CASE("proxy backends: UDP clients are spread evenly, and alike by every proxy") {
  auto one = with_three({.over = protocol::udp});
  std::map<peer, int> counts;
  for (std::uint16_t port = 40000; port < 40900; ++port) {
    const auto f = flow_from("10.244.1.2", protocol::udp, port);
    const auto chosen = one.pick(f, {}, 0s)->endpoint;
    REQUIRE(with_three({.over = protocol::udp}).pick(f, {}, 0s)->endpoint == chosen);
    ++counts[chosen];
  }
  for (int n = 1; n <= 3; ++n)
    CHECK(counts[backend(n)] > 240);
}

TEST_CASE("proxy orders: after any changes the proxy has exactly the ways, also a new proxy") {
  random_source random{5};
  const backends none{*ip_range::parse("10.244.0.0/16")};
  auto proxy = none;
  told_ways told;
  std::map<std::uint16_t, endpoint_set> ways;
  for (int round = 0; round < 300; ++round) {
    const auto port = static_cast<std::uint16_t>(random.between(1, 3));
    const endpoint one{"10.244.2." + std::to_string(random.below(3)), 8080};
    random.chance(1, 2) ? ways[port].insert(one) : ways[port].erase(one);
    told.put(protocol::tcp, {port == 1 ? "" : "10.96.0.20", port, ways[port]}, 0);
    if (random.chance(1, 10)) {
      proxy = none;
      told.lost();
    }
    if (random.chance(1, 3))
      continue;
    const auto changes = told.take_changes();
    for (const auto& some : {changes.before, changes.after}) {
      const order sent{some, "10.244.0.0/16", "/run/x", {1, 2, 3}};
      REQUIRE(unpacked(packed(sent).substr(sizeof(std::uint64_t))) == sent);
      for (const auto& c : some)
        proxy.change(c);
    }
    for (const auto& [at, set] : ways)
      for (int n = 0; n < 3; ++n)
        REQUIRE(proxy.leads_to({protocol::tcp, {}, peer_at("10.96.0.20", at)}, backend(n))
                == set.contains({"10.244.2." + std::to_string(n), 8080}));
    REQUIRE(told.take_changes().before.empty());
  }
}

} // namespace
} // namespace troupe::netd::userspace

#include "config/base/random.hpp"
#include "netd/model/ranges.hpp"
#include "netd/upkeep/fit.hpp"
#include "netd/upkeep/host_ports.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::netd {
namespace {

using texts = std::vector<std::string>;

/// n1, n2 and so on, in the order of their age, each in a /24 of its own address.
struct cluster_at {
  explicit cluster_at(const texts& addresses) {
    for (std::size_t i = 1; i <= addresses.size(); ++i)
      all["n" + std::to_string(i)] = {addresses[i - 1], "10.244." + std::to_string(i) + ".0/24",
                                      true, true, instant{std::chrono::seconds{i}}, true};
  }

  fitted of(const std::string& node, const std::vector<host::route>& more = {},
            bool has_default = true) const {
    podnet_options o{.node = node, .cluster_cidr = "10.244.0.0/16", .service_cidr = "10.96.0.0/12"};
    const auto& address = all.at(node).address;
    machine_networks machine{.address = address, .name_servers = name_servers};
    machine.routes.push_back({{address, "", "eth0"}, false, false, true});
    machine.routes.push_back({{address_in(address + "/24", 0) + "/24", "", "eth0"}});
    machine.routes.push_back({{all.at(node).pod_cidr, "", "cbr0"}});
    if (has_default)
      machine.routes.push_back({{"0.0.0.0/0", address_in(address + "/24", 1), "eth0"}});
    for (const auto& r : more)
      machine.routes.push_back({r});
    for (const auto& [name, n] : all)
      for (int i = 0; i < probes; ++i)
        machine.probed.note(n.address, nodes_answer, gateways_answer);
    return fit(o, plan_pod_network(o, all), machine);
  }

  std::map<std::string, node_network> all;
  texts name_servers;
  int probes = 3;
  bool nodes_answer = true;
  bool gateways_answer = false;
};

std::string summary(const fitted& f) {
  texts out;
  for (const auto& one : f.findings)
    out.push_back(one.reason + (one.is == checkup::severity::unfit ? "!" : ""));
  return joined(out);
}

TEST_CASE("fit: what the machine's routes do to the cluster's") {
  const cluster_at c{{"192.0.2.11", "192.0.2.12"}};
  struct row {
    host::route more;
    std::string findings;
    std::size_t routes;
    texts spared{};
    texts ceded{};
  };
  const row rows[] = {
    {{"172.17.0.0/16", "", "docker0"}, "", 1},
    {{"0.0.0.0/1", "", "tun0"}, "", 1},
    {{"10.100.7.0/24", "", "eth1"},
     "ServiceRangeCollision",
     1,
     {"10.100.7.0/24"},
     {"10.100.7.0/24"}},
    {{"10.0.0.0/8", "", "tun0"}, "PodRangeCollision, ServiceRangeCollision", 1, {"10.96.0.0/12"}},
    {{"10.244.1.128/25", "", "tun0"}, "PodRangeCollision!", 1},
    {{"10.244.2.0/24", "", "tun0"}, "PodRangeCollision", 0},
    {{"10.244.0.0/16", "", "eth1"}, "PodRangeCollision!", 0},
    {{"10.244.2.0/24", "192.0.2.12", "eth0"}, "", 1}};
  for (const auto& r : rows) {
    CAPTURE(r.more.destination);
    auto f = c.of("n1", {r.more});
    CHECK(summary(f) == r.findings);
    CHECK(f.plan.routes.size() == r.routes);
    CHECK(f.plan.yields == r.findings.ends_with('!'));
    CHECK(f.spared == r.spared);
    CHECK(f.ceded == r.ceded);
  }
  CHECK(c.of("n1", {}, false).plan.routes.back() == host::route{"10.96.0.0/12", "", "eth0"});
}

TEST_CASE("fit: name servers stay the machine's") {
  cluster_at c{{"192.0.2.11", "192.0.2.12"}};
  c.name_servers = {"10.100.0.53", "10.244.2.53", "fe80::1"};
  auto f = c.of("n1");
  CHECK(f.spared == texts{"10.100.0.53"});
  CHECK(f.plan.routes.empty());
}

TEST_CASE("fit: who serves pods when nodes cannot reach each other") {
  auto verdicts = [](const cluster_at& c) {
    texts out;
    for (const auto& [name, n] : c.all)
      out.push_back(summary(c.of(name)));
    return out;
  };
  const std::string apart = "PodsUnreachable!";
  const std::string sees = "NodesUnreachable";
  CHECK(verdicts(cluster_at{{"192.0.2.11", "10.1.0.5"}}) == texts{sees, apart});
  CHECK(verdicts(cluster_at{{"10.1.0.5", "192.0.2.11", "192.0.2.12"}}) == texts{apart, sees, sees});
  CHECK(verdicts(cluster_at{{"10.1.0.5", "10.2.0.5", "10.3.0.5", "192.0.2.11", "192.0.2.12"}})
        == texts{apart, apart, apart, sees, sees});
  CHECK(verdicts(cluster_at{{"192.0.2.11", "192.0.2.11"}}) == texts{"", "AddressTaken!"});

  cluster_at moved{{"10.1.0.5", "10.1.0.6", "192.0.2.11"}};
  CHECK(summary(moved.of("n3", {{"10.244.0.0/16", "192.0.2.1", "eth0"}})).empty()); // by hand
  moved.all["n3"].ready = false;
  CHECK(summary(moved.of("n1")).empty());
  moved.all["n1"].lives = moved.all["n2"].lives = false;
  CHECK(summary(moved.of("n3")).empty());
}

TEST_CASE("fit: a node on another segment is unfit only by the evidence of probes") {
  struct row {
    void (*change)(cluster_at&);
    std::string findings;
    bool waits;
  };
  const std::vector<row> rows{
    {[](cluster_at&) {}, "PodsUnreachable!", true},
    {[](cluster_at& c) { c.gateways_answer = true; }, "", false},
    {[](cluster_at& c) { c.nodes_answer = false; }, "", false},
    {[](cluster_at& c) { c.probes = 0; }, "", true},
    {[](cluster_at& c) { c.probes = 2; }, "", true},
    {[](cluster_at& c) { c.all["n1"].ready = false; }, "", false},
    {[](cluster_at& c) { c.all["n1"].shows_gateway = false; }, "NodesUnreachable", false}};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    cluster_at c{{"192.0.2.11", "10.1.0.5"}};
    r.change(c);
    CHECK(summary(c.of("n2")) == r.findings);
    CHECK(c.of("n2").plan.waits == r.waits);
  }
}

TEST_CASE("reach: rounds are bounded, all nodes get a turn, and one answer ends a doubt") {
  texts nodes;
  for (int i = 0; i < 100; ++i)
    nodes.push_back("10.1.0." + std::to_string(i));
  reaches known;
  for (int round = 0; round < 8; ++round) {
    const auto now = known.next(nodes);
    CHECK(now.size() == reaches::most_probed);
    for (const auto& one : now)
      known.note(one, true, one != nodes[5]);
  }
  for (const auto& one : nodes)
    CHECK(known.of(one) == (one == nodes[5] ? reach::silent : reach::answers));
  known.note(nodes[5], true, true);
  known.note(nodes[5], true, false);
  CHECK(known.of(nodes[5]) == reach::doubted);
  CHECK(known.next({}).empty());
  CHECK(known.of(nodes[5]) == reach::untried);
}

TEST_CASE("fit: exactly one network serves pods, and no route takes from a network within theirs") {
  random_source random{29};
  for (int round = 0; round < 200; ++round) {
    texts addresses(random.between(1, 8));
    for (std::size_t i = 0; i < addresses.size(); ++i)
      addresses[i] = "192.168." + std::to_string(random.below(3)) + '.' + std::to_string(10 + i);
    const cluster_at c{addresses};
    std::set<std::string> serving;
    for (const auto& [name, n] : c.all)
      if (auto f = c.of(name); !f.plan.waits)
        serving.insert(f.segment);
    CHECK(serving.size() == 1);
    const auto vpn = *ipv4_range::parse("10.244." + std::to_string(random.below(9)) + ".77/"
                                        + std::to_string(random.between(16, 32)));
    auto f = c.of("n1", {{vpn.text(), "", "tun0"}});
    CHECK(f.plan.yields == overlap(vpn, *ipv4_range::parse("10.244.1.0/24")));
    for (const auto& r : f.plan.routes)
      CHECK_FALSE(overlap(vpn, *ipv4_range::parse(r.destination)));
  }
}

TEST_CASE("ranges: merging keeps exactly the addresses") {
  CHECK(merged({{4}, {5}, {6}, {7}, {9}, {10}, {6}}) == texts{"0.0.0.4/30", "0.0.0.9", "0.0.0.10"});
  random_source random{3};
  for (int round = 0; round < 100; ++round) {
    std::vector<ipv4_range> some(random.below(60));
    for (auto& one : some)
      one.base = static_cast<std::uint32_t>(random.below(32));
    const auto all = merged(some);
    for (ipv4_range one; one.base < 40; ++one.base)
      CHECK(std::ranges::count_if(all, [&](auto& r) { return ipv4_range::parse(r)->holds(one); })
            == (std::ranges::count(some, one) > 0 ? 1 : 0));
  }
}

TEST_CASE("host ports: only the rules of Troupe's pods that are gone are removed") {
  auto entry = [](const std::string& network, const std::string& id) {
    return R"( CNI-HOSTPORT-DNAT -m comment --comment "dnat name: \")" + network + R"(\" id: \")"
           + id + R"(\"" -j CNI-DN-)" + id + '\n';
  };
  const auto saved =
    ":CNI-HOSTPORT-DNAT - [0:0]\n-A OUTPUT -j CNI-HOSTPORT-DNAT\n-A" + entry("troupe", "a");
  const auto of_a = "*nat\n-D" + entry("troupe", "a") + "-F CNI-DN-a\n-X CNI-DN-a\nCOMMIT\n";
  CHECK(host_port_removal(saved, {"a"}, false).empty());
  CHECK(host_port_removal(saved, {}, false) == of_a);
  CHECK(host_port_removal(saved + "-A" + entry("podman", "b"), {}, true) == of_a);
  CHECK(host_port_removal(saved, {}, true).find("-X CNI-HOSTPORT-DNAT") != std::string::npos);
}

} // namespace
} // namespace troupe::netd

#include "config/base/effort.hpp"
#include "config/base/random.hpp"
#include "netd/model/ranges.hpp"
#include "netd/upkeep/host_ports.hpp"
#include "tests/unit/netd/podnet/fit_parts.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::netd {
namespace {

/// n1, n2 and so on, in the order of their age, each in a /24 of its own address.
struct cluster_at {
  explicit cluster_at(const texts& addresses) {
    for (std::size_t i = 1; i <= addresses.size(); ++i)
      all["n" + std::to_string(i)] = {addresses[i - 1],
                                      "10.244." + std::to_string(i) + ".0/24",
                                      true,
                                      true,
                                      instant{std::chrono::seconds{i}},
                                      true};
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
    reaches probed;
    for (const auto& [name, n] : all)
      for (int i = 0; i < probes; ++i)
        probed.note(n.address, nodes_answer, gateways_answer);
    return fit(o, all, machine, probed);
  }

  std::map<std::string, node_network> all;
  texts name_servers;
  int probes = 3;
  bool nodes_answer = true;
  bool gateways_answer = false;
};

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

TEST_CASE("fit: far nodes in the Service range are spared by blocks, and take no Service away") {
  cluster_at c{{"192.0.2.11", "10.100.7.5", "10.100.7.200", "10.96.0.1", "172.16.0.5"}};
  c.gateways_answer = true;
  const auto f = c.of("n1");
  CHECK(summary(f) == "ServiceRangeCollision");
  CHECK(f.findings.at(0).found.find("the nodes in 10.100.7.0/24") != std::string::npos);
  CHECK(f.spared == texts{"10.96.0.0/24", "10.100.7.0/24"});
  CHECK(f.ceded.empty());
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
  for (const auto& one : nodes)
    known.want(one, true);
  for (int round = 0; round < 8; ++round) {
    const auto now = known.next();
    CHECK(now.size() == reaches::most_probed);
    for (const auto& one : now)
      known.note(one, true, one != nodes[5]);
  }
  for (const auto& one : nodes)
    CHECK(known.of(one) == (one == nodes[5] ? reach::silent : reach::answers));
  known.note(nodes[5], true, true);
  known.note(nodes[5], true, false);
  CHECK(known.of(nodes[5]) == reach::doubted);
  for (const auto& one : nodes)
    known.want(one, false);
  CHECK(known.next().empty());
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
    const auto vpn = *ip_range::parse("10.244." + std::to_string(random.below(9)) + ".77/"
                                      + std::to_string(random.between(16, 32)));
    auto f = c.of("n1", {{vpn.text(), "", "tun0"}});
    CHECK(f.plan.yields == vpn.overlaps(range_of("10.244.1.0/24")));
    for (const auto& r : f.plan.routes)
      CHECK_FALSE(vpn.overlaps(range_of(r.destination)));
  }
}

/// All that a fitting says, after its plan has changed `routes`.
texts said_by(fitting& f, std::map<std::string, std::string>& routes) {
  const auto plan = f.take_plan();
  if (plan.whole)
    routes.clear();
  for (const auto& destination : plan.gone)
    routes.erase(destination);
  for (const auto& r : plan.routes)
    routes[r.destination] = r.via;
  for (const auto& [subnet, p] : plan.peers)
    if (p)
      routes["peer " + subnet] =
        joined({p->name, joined(p->node.addresses), joined(p->node.pod_cidrs), text(p->by[0]),
                text(p->by.back()), p->node.lives ? "lives" : ""});
    else
      routes.erase("peer " + subnet);
  const auto now = f.now();
  texts out{summary(now),
            joined(now.spared),
            joined(now.ceded),
            std::to_string(now.probed),
            std::to_string(plan.overhead),
            plan.waits ? "waits" : "",
            plan.yields ? "yields" : ""};
  for (const auto& one : now.findings)
    out.push_back(one.found);
  for (const auto& n : f.to_probe())
    out.push_back(n.address);
  for (const auto& [destination, via] : routes)
    out.push_back(joined({destination, via}));
  return out;
}

TEST_CASE("fit: following nodes and probes one by one gives what looking at all does") {
  random_source random{30};
  const std::vector<host::route> odd{{"10.244.2.0/24", "", "tun0"},
                                     {"10.244.3.0/24", "192.0.2.11", "eth0"},
                                     {"10.244.4.0/24", "192.0.2.1", "eth0"},
                                     {"10.244.0.0/16", "192.0.2.1", "eth0"},
                                     {"10.0.0.0/8", "", "eth0"}};
  const texts addresses{"192.0.2.10", "192.0.2.11", "192.0.2.12", "172.16.0.5", "172.16.0.6",
                        "172.16.0.7", "172.17.0.5", "10.100.0.5", "10.100.0.6", "10.244.5.5"};
  for (int round = 0; round < 60; ++round) {
    auto some = odd;
    std::erase_if(some, [&](const auto&) { return random.chance(3, 4); });
    const auto machine = machine_with(some);
    fitting followed{of_n0};
    fitting whole{of_n0};
    followed.set_machine(machine);
    std::map<std::string, std::string> followed_routes;
    std::map<std::string, std::string> whole_routes;
    for (int step = 0; step < 80; ++step) {
      const auto number = step == 0 ? 0 : random.below(9);
      const auto& address = addresses[number == 0 ? 0 : random.below(addresses.size())];
      node_changes change;
      auto& n = change.nodes["n" + std::to_string(number)];
      if (random.chance(5, 6))
        n = node_network{address,
                         "10.244." + std::to_string(random.below(9)) + ".0/24",
                         random.chance(7, 8),
                         random.chance(7, 8),
                         instant{std::chrono::seconds{random.below(9)}},
                         random.chance(7, 8)};
      if (n) {
        const offer offers[] = {by_default,
                                by_default,
                                {pod_mode::vxlan, false, 8472, 84},
                                {pod_mode::udp, true, 8472, 84, 8285},
                                {pod_mode::bgp, true, 8472, 84, 0, 179},
                                {}};
        n->offers = offers[random.below(std::size(offers))];
        n->released = random.chance(1, 8);
        if (random.chance(1, 2))
          n->second_pod_cidr = "fd00:0:0:1" + n->pod_cidr.substr(7, 1) + "::/64";
      }
      const bool answers = random.chance(1, 5);
      const bool around = random.chance(1, 2);
      for (auto* f : {&followed, &whole}) {
        f->put(change);
        for (const auto& one : f->to_probe())
          f->note_probe(one.address, true, answers, around);
      }
      whole.set_machine(machine);
      REQUIRE(joined(said_by(followed, followed_routes)) == joined(said_by(whole, whole_routes)));
    }
  }
}

TEST_CASE("fit: among many nodes, one that comes or goes costs one route") {
  fitting f{of_n0};
  f.set_machine(machine_with({}));
  node_changes all{.whole = true};
  for (int i = 0; i < 200; ++i)
    all.nodes["n" + std::to_string(i)] =
      node_network{(i % 2 == 0 ? "192.0.2." : "172.16.0.") + std::to_string(10 + i),
                   "10.244." + std::to_string(i) + ".0/24", true, true};
  f.put(all);
  CHECK(f.take_plan().routes.size() == 99);
  const auto visited = effort::spent.visited;
  f.put({.nodes = {{"n2", std::nullopt},
                   {"far", node_network{"172.16.0.250", "10.244.251.0/24", true, true}},
                   {"near", node_network{"192.0.2.250", "10.244.250.0/24", true, true}}}});
  const auto plan = f.take_plan();
  CHECK_FALSE(plan.whole);
  CHECK(plan.routes == std::vector<host::route>{{"10.244.250.0/24", "192.0.2.250", ""}});
  CHECK(std::ranges::count(plan.gone, "10.244.2.0/24") == 1);
  CHECK(effort::spent.visited - visited == 3);
}

TEST_CASE("ranges: merging keeps exactly the addresses") {
  auto at = [](std::uint64_t n) { return range_of("0.0.0." + std::to_string(n)); };
  CHECK(merged({at(4), at(5), at(6), at(7), at(9), at(10), at(6), range_of("::3"), range_of("::2")})
        == texts{"0.0.0.4/30", "0.0.0.9", "0.0.0.10", "::2/127"});
  random_source random{3};
  for (int round = 0; round < 100; ++round) {
    std::vector<ip_range> some(random.below(60));
    for (auto& one : some)
      one = at(random.below(32));
    const auto all = merged(some);
    for (auto one = at(0); one < at(40); ++one.base[3])
      CHECK(std::ranges::count_if(all, [&](auto& r) { return range_of(r).holds(one); })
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

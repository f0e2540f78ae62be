// What pods and other machines meet at a node, in every mode, and whose address endpoints see.
#include "netd/firewall/firewall.hpp"
#include "netd/host/bridged.hpp"
#include "tests/unit/netd/proxy/site.hpp"

namespace troupe::netd {
namespace {

route_changes routed_ways() {
  const endpoint_set pod{{ip("10.244.1.2"), 8080}};
  auto route = web({{"10.244.1.2", 8080}}, 30080);
  route.ways.insert(route.ways.end(),
                    {{"", 30081, pod, true, false, true}, // externalTrafficPolicy: Local
                     {"", 30081, pod},
                     {"", 30082, {}, true, false, true}, // likewise, without an endpoint here
                     {"", 30082, pod},
                     {"", 30083, {}},
                     {ip("10.96.0.1"), 443, {{ip("192.0.2.1"), 6443}}},
                     {ip("10.96.0.2"), 80, {{ip("192.0.2.9"), 8080}}},
                     {ip("198.51.100.1"), 80, pod, false, true, false, {ip("192.0.2.8/30")}},
                     {ip("198.51.100.2"), 80, {}}});
  return only({route});
}

TEST_CASE("proxy: pods and other machines reach Services, and are seen as they should be") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    small_site site;
    CHECK_RETURN(site.make());
    const named_server on_node{"192.0.2.1", 6443};
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(routed_ways()));
    // As portmap and Docker write theirs.
    const auto program = mode.choice.iptables_back_end == iptables::back_end::legacy
                           ? "${ip}tables-legacy"
                           : "${ip}tables-nft";
    CHECK_RETURN(shell(program
                       + (" --wait -t nat -A PREROUTING -p tcp --dport 30080 -j DNAT --to "
                          + with_port(ip("10.244.1.3"), 1))));
    const auto gateway = ip("10.244.1.1");
    const auto neighbour = host::bridged_packets_pass(tested_family) ? ip("10.244.1.3") : gateway;
    struct row {
      const char* what;
      const spaces::space& from;
      endpoint to;
      std::string answer;
    };
    const row rows[] = {
      {"a pod keeps its address", site.other_pod, {"10.96.0.20", 80}, neighbour},
      {"a pod reaches itself", site.pod, {"10.96.0.20", 80}, gateway},
      {"a pod leaves with the node's address", site.pod, {"192.0.2.9", 8080}, ip("192.0.2.1")},
      {"an endpoint on the node sees the pod", site.pod, {"10.96.0.1", 443}, ip("10.244.1.2")},
      {"an endpoint outside sees the node", site.pod, {"10.96.0.2", 80}, ip("192.0.2.1")},
      {"an address without a Service", site.pod, {"10.96.0.21", 80}, "refused"},
      {"a cluster IP from outside", site.world, {"10.96.0.20", 80}, gateway},
      {"a node port goes before a host port", site.world, {"192.0.2.1", 30080}, gateway},
      {"the policy Local keeps the client", site.world, {"192.0.2.1", 30081}, ip("192.0.2.9")},
      {"without a local endpoint", site.world, {"192.0.2.1", 30082}, "silence"},
      {"that policy is not for pods", site.other_pod, {"192.0.2.1", 30082}, neighbour},
      {"a node port without endpoints", site.world, {"192.0.2.1", 30083}, "refused"},
      {"within the source ranges", site.world, {"198.51.100.1", 80}, gateway},
      {"outside the source ranges", site.other_pod, {"198.51.100.1", 80}, "silence"},
      {"an external address without endpoints", site.pod, {"198.51.100.2", 80}, "refused"}};
    for (const auto& r : rows)
      CHECK_RETURN(
        inside(r.from, [&] { return expect_answer(r.to.ip, r.to.port, r.answer, r.what); }));
    CHECK_RETURN(expect_answer("10.96.0.20", 80, gateway, "the node reaches a pod"));
    return table->verify();
  });
}

TEST_CASE("proxy: a pod that uses one UDP port for two Services has each answer from its own") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    small_site site;
    CHECK_RETURN(site.make());
    std::optional<test_socket> in_pod;
    CHECK_RETURN(inside(site.pod, [&] {
      return expect(in_pod.emplace(SOCK_DGRAM).serve("10.244.1.2", 53), "bind");
    }));
    const test_socket on_node{SOCK_DGRAM};
    CHECK_RETURN(expect(on_node.serve("192.0.2.1", 5353), "bind"));
    auto route = web({{"10.244.1.2", 53}});
    route.over = protocol::udp;
    route.ways.push_back({ip("10.96.0.10"), 80, {{ip("192.0.2.1"), 5353}}});
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(only({route})));
    return inside(site.other_pod, [&]() -> result<void> {
      const test_socket client{SOCK_DGRAM};
      CHECK_RETURN(expect(client.serve("10.244.1.3", 40000), "bind"));
      for (int round = 0; round < 4; ++round) {
        const std::string question(round < 2 ? 10 : 4000, 'x'); // the second kind is fragmented
        client.call(round % 2 == 0 ? "10.96.0.20" : "10.96.0.10", 80); // it hears nobody else
        client.say(question);
        (round % 2 == 0 ? *in_pod : on_node).echo();
        CHECK_RETURN(expect(client.hear() == question.substr(0, 1024),
                            "the answer of round " + std::to_string(round)));
      }
      return {};
    });
  });
}

TEST_CASE("proxy: iptables mode shares its tables with a firewall that drops, or accepts first") {
  in_own_namespace([]() -> result<void> {
    small_site site;
    CHECK_RETURN(site.make());
    CHECK_RETURN(shell("iptables-nft -A FORWARD -j DROP"));
    OR_RETURN(auto table, open_mode(iptables_mode(iptables::back_end::nft)));
    CHECK_RETURN(table->apply(routed_ways()));
    const firewall::situation here{.pods = options.cluster_cidr,
                                   .bridge = "cbr0",
                                   .pod = "10.244.1.2",
                                   .address = "192.0.2.1",
                                   .uplink = "uplink"};
    CHECK_RETURN(expect(firewall::tend(here, true).size() == 1, "the firewall is opened"));
    CHECK_RETURN(expect(firewall::tend(here, true).empty(), "our rules are not in its way"));
    CHECK_RETURN(table->verify());
    CHECK_RETURN(inside(site.world, []() -> result<void> {
      CHECK_RETURN(expect_answer("192.0.2.1", 30080, "10.244.1.1", "a node port"));
      return expect_answer("10.96.0.21", 80, "refused", "an address without a Service");
    }));
    CHECK_RETURN(shell("iptables-nft -I FORWARD -j ACCEPT"));
    CHECK_RETURN(table->verify());
    return inside(site.other_pod, [] {
      return expect_answer("198.51.100.1", 80, "silence", "outside the source ranges");
    });
  });
}

result<void> pass_firewalls(const tested_mode& mode) {
  small_site site;
  CHECK_RETURN(site.make());
  const named_server on_node{"192.0.2.1", 6443};
  CHECK_RETURN(shell("nft add table inet wall; for at in input forward; do nft add chain inet wall "
                     "$at \"{ type filter hook $at priority 0; policy drop; }\"; done; "
                     "iptables-nft -P INPUT DROP; iptables-nft -P FORWARD DROP"));
  if (mode.name == "userspace") // it is a program of the node, and needs loopback as they all do
    CHECK_RETURN(
      shell("nft add rule inet wall input iif lo accept; iptables-nft -A INPUT -i lo -j ACCEPT"));
  OR_RETURN(auto table, open_mode(mode));
  CHECK_RETURN(table->apply(routed_ways()));
  CHECK_RETURN(
    inside(site.world, [] { return expect_answer("192.0.2.1", 30080, "silence", "at first"); }));
  firewall::tend({.pods = options.cluster_cidr,
                  .bridge = "cbr0",
                  .pod = "10.244.1.2",
                  .address = "192.0.2.1",
                  .uplink = "uplink",
                  .ipvs = mode.name == "ipvs"},
                 true);
  const std::string gateway = "10.244.1.1";
  CHECK_RETURN(inside(site.world, [&]() -> result<void> {
    CHECK_RETURN(expect_answer("192.0.2.1", 30080, gateway, "a node port"));
    CHECK_RETURN(expect_answer("192.0.2.1", 30081, "192.0.2.9", "the policy Local"));
    return expect_answer("192.0.2.1", 6443, "silence", "the node's own port stays closed");
  }));
  CHECK_RETURN(inside(site.pod, [&]() -> result<void> {
    CHECK_RETURN(expect_answer("10.96.0.20", 80, gateway, "a pod reaches itself"));
    return expect_answer("10.96.0.1", 443, "10.244.1.2", "an endpoint on the node");
  }));
  return expect_answer("10.96.0.20", 80, gateway, "the node reaches a pod");
}

TEST_CASE("proxy: connections pass firewalls of nft and iptables once these are opened") {
  in_every_mode(pass_firewalls, {ip_family::v4});
}

TEST_CASE("proxy: a neighbour in the Service range finds the node, and is reached once spared") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    const spaces::space neighbour;
    small_site site;
    CHECK_RETURN(small_site::prepare());
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(only({web({})})));
    CHECK_RETURN(host::create_bridge("lan", ip("10.97.0.1/24"), "02:00:00:00:00:01"));
    CHECK_RETURN(site.join(neighbour, "lan", "10.97.0.9", "10.97.0.1"));
    const named_server node{"10.97.0.1", 22, "node"};
    CHECK_RETURN(
      inside(neighbour, [] { return expect_answer("10.97.0.1", 22, "node", "it asks"); }));
    CHECK_RETURN(expect_answer("10.97.0.9", 8080, "refused", "before it is spared"));
    table->spare({ip("10.97.0.0/24")}, {});
    CHECK_RETURN(table->verify());
    CHECK_RETURN(table->apply({}));
    return expect_answer("10.97.0.9", 8080, ip("10.97.0.1"), "afterwards");
  });
}

} // namespace
} // namespace troupe::netd

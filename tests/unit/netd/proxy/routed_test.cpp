// What pods and other machines meet at a node, in every mode, and whose address endpoints see.
#include "netd/host/bridged.hpp"
#include "netd/host/sysctl.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <list>

namespace troupe::netd {
namespace {

result<void> inside(const spaces::space& where, const std::function<result<void>()>& body) {
  result<void> out = failure{.message = "enter a namespace"};
  std::jthread{[&] {
    if (spaces::enter(where))
      out = body();
  }}.join();
  return out;
}

/// The node is the caller's namespace. Each of the others tells at port 8080 whom it sees.
struct small_site {
  spaces::space pod;       // 10.244.1.2
  spaces::space other_pod; // 10.244.1.3
  spaces::space world;     // 192.0.2.9
  std::list<named_server> servers;

  static result<void> prepare() {
    CHECK_RETURN(host::write_sysctl("net/ipv6/conf/default/accept_dad", "0"));
    return host::set_up("lo");
  }

  result<void> join(const spaces::space& who, const std::string& bridge, const std::string& address,
                    const std::string& gateway) {
    const auto port = "v" + std::to_string(servers.size());
    CHECK_RETURN(inside(who, prepare));
    CHECK_RETURN(host::create_veth(port, bridge, "eth0", who.pid()));
    CHECK_RETURN(shell("ip link set " + port + " type bridge_slave hairpin "
                       + (bridge == "cbr0" ? "on" : "off")));
    CHECK_RETURN(until_local(gateway));
    return inside(who, [&]() -> result<void> {
      CHECK_RETURN(host::set_up("eth0"));
      CHECK_RETURN(host::add_address("eth0", ip(address + "/24")));
      CHECK_RETURN(until_local(address));
      CHECK_RETURN(shell("ip route add default via " + ip(gateway)));
      servers.emplace_back(address, 8080);
      return {};
    });
  }

  result<void> make() {
    CHECK_RETURN(prepare());
    for (const auto* forwarding : {"net/ipv4/ip_forward", "net/ipv6/conf/all/forwarding"})
      CHECK_RETURN(host::write_sysctl(forwarding, "1"));
    CHECK_RETURN(host::create_bridge("cbr0", ip("10.244.1.1/24"), "02:00:00:00:00:01"));
    CHECK_RETURN(host::create_bridge("uplink", ip("192.0.2.1/24"), "02:00:00:00:00:02"));
    CHECK_RETURN(join(pod, "cbr0", "10.244.1.2", "10.244.1.1"));
    CHECK_RETURN(join(other_pod, "cbr0", "10.244.1.3", "10.244.1.1"));
    CHECK_RETURN(join(world, "uplink", "192.0.2.9", "192.0.2.1"));
    CHECK_RETURN(shell("ip route add default via " + ip("192.0.2.9")));
    return {};
  }
};

route_changes routed_ways() {
  const endpoint_set pod{{ip("10.244.1.2"), 8080}};
  auto route = web({{"10.244.1.2", 8080}}, 30080);
  route.ways.insert(route.ways.end(),
                    {{"", 30081, pod, true, false, true}, // externalTrafficPolicy: Local
                     {"", 30081, pod},
                     {"", 30082, {}, true, false, true}, // likewise, without an endpoint here
                     {"", 30082, pod},
                     {"", 30083, {}},
                     {ip("198.51.100.1"), 80, pod, false, true, false, {ip("192.0.2.8/30")}},
                     {ip("198.51.100.2"), 80, {}}});
  return only({route});
}

TEST_CASE("proxy: pods and other machines reach Services, and are seen as they should be") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    small_site site;
    CHECK_RETURN(site.make());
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
    return table->verify();
  });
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

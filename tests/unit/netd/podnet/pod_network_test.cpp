#include "config/base/effort.hpp"
#include "netd/host/bridged.hpp"
#include "netd/host/link.hpp"
#include "netd/host/sysctl.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/proxy/modes.hpp"
#include "netd/proxy/nftables/table.hpp"
#include "netd/upkeep/upkeep.hpp"
#include "tests/unit/netd/podnet/cni.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace troupe::netd {
namespace {

using spaces::within;

const std::map<std::string, node_network> nodes{{"n1", {"10.99.0.11", "10.244.1.0/24"}},
                                                {"n2", {"10.99.0.12", "10.244.2.0/24"}}};

result<void> join_fabric(const std::string& address) {
  CHECK_RETURN(host::set_up("lo"));
  CHECK_RETURN(host::add_address("eth0", address));
  return host::set_up("eth0");
}

std::string pod_address(const folder& data, const std::string& id) {
  auto text = read_json(data.path + "/" + id + ".out")["ips"][0].value("address", "");
  return text.substr(0, text.find('/'));
}

TEST_CASE("what a power cut has left of CNI's notes goes; whole ones and the lock stay") {
  const folder data;
  remove_torn_notes(options_of(data, "n1")); // there is none of its folders yet
  const std::vector<std::tuple<std::string, std::string, bool>> rows{
    {"results/troupe-a-eth0", "", false},
    {"results/troupe-b-eth0", std::string(900, '\0'), false},
    {"results/troupe-c-eth0", "{}", true},
    {"addresses/troupe/10.244.1.2", "", false},
    {"addresses/troupe/10.244.1.3", "c\r\neth0", true},
    {"addresses/troupe/lock", "", true}};
  const std::filesystem::path top{data.path};
  for (const auto& [name, text, stays] : rows) {
    std::filesystem::create_directories((top / name).parent_path());
    std::ofstream(top / name) << text;
  }
  remove_torn_notes(options_of(data, "n1"));
  for (const auto& row : rows)
    CHECK_MESSAGE(std::filesystem::exists(top / std::get<0>(row)) == std::get<2>(row),
                  std::get<0>(row));
}

TEST_CASE("host gateway: routes, kernel settings and the CNI file are set, healed, taken back") {
  if (!is_root())
    return;
  folder data;
  space here;
  space fabric;
  CHECK(within(fabric, [&]() -> result<void> {
    CHECK_RETURN(host::create_bridge("fab0", ""));
    return host::create_veth("v1", "fab0", "eth0", here.pid());
  }));
  CHECK(within(here, [&]() -> result<void> {
    CHECK_RETURN(join_fabric("10.99.0.11/24"));
    CHECK_RETURN(host::replace_route({.destination = "default", .via = "10.99.0.1", .device = {}}));
    CHECK_RETURN(host::write_sysctl("net/ipv4/ip_forward", "0"));
    auto options = options_of(data, "n1");
    host_gateway gateway{options};
    auto plan = plan_pod_network(options, nodes);
    CHECK_RETURN(gateway.apply({}));
    CHECK_RETURN(expect(!std::filesystem::exists(options.cni_file), "no subnet, no CNI file"));
    CHECK_RETURN(gateway.apply(plan));
    auto written = std::filesystem::last_write_time(options.cni_file);
    CHECK_RETURN(expect(read_json(options.cni_file)["plugins"][0]["mtu"] == 1500, "the MTU"));
    OR_RETURN(auto routes, host::own_routes());
    CHECK_RETURN(expect(routes.size() == 2, "the default route and one pod route"));
    CHECK_RETURN(host::delete_route("10.244.2.0/24"));
    CHECK_RETURN(gateway.apply(plan));
    OR_RETURN(routes, host::own_routes());
    CHECK_RETURN(expect(routes.size() == 2, "the pod route is back"));
    CHECK_RETURN(expect(std::filesystem::last_write_time(options.cni_file) == written,
                        "the CNI file is not written again"));
    OR_RETURN(auto forward, host::read_sysctl("net/ipv4/ip_forward"));
    CHECK_RETURN(expect(forward == "1", "packets are forwarded"));
    CHECK_RETURN(host::create_bridge("cbr0", "10.244.1.1/24")); // as the plugin does
    CHECK_RETURN(gateway.close());
    OR_RETURN(routes, host::own_routes());
    CHECK_RETURN(
      expect(routes.size() == 1 && routes[0].via == "10.99.0.1", "only the default route is left"));
    CHECK_RETURN(expect(!std::filesystem::exists(options.cni_file), "the CNI file is gone"));
    CHECK_RETURN(expect(!host::link_exists("cbr0"), "the bridge is gone"));
    OR_RETURN(forward, host::read_sysctl("net/ipv4/ip_forward"));
    return expect(forward == "0", "the setting is as it was found");
  }));
}

TEST_CASE("upkeep: it looks at all nodes only after somebody else has changed routes") {
  if (!is_root())
    return;
  folder data;
  space here;
  CHECK(within(here, [&]() -> result<void> {
    CHECK_RETURN(host::create_bridge("eth0", "10.99.0.11/24"));
    const auto options = options_of(data, "n1");
    auto all = std::make_shared<upkeep>(
      upkeep::parts{options, nullptr, std::make_unique<host_gateway>(options),
                    [] { return surroundings{.address = "10.99.0.11"}; }});
    const auto pods = all->as_pod_network();
    auto has_routes = [](std::size_t n) { return host::own_routes().value().size() == n; };
    auto comes_to_rest = [&] { // the kernel tells of a link's carrier a little later
      for (int round = 0; round < 10; ++round) {
        const auto visited = effort::spent.visited;
        if (all->look_at_network().empty() && effort::spent.visited == visited)
          return true;
      }
      return false;
    };
    CHECK_RETURN(pods->apply({.nodes = {nodes.begin(), nodes.end()}, .whole = true}));
    CHECK_RETURN(expect(comes_to_rest() && has_routes(1), "a check looks at no node"));
    bool alone = false;
    for (int round = 0; round < 10 && !alone; ++round) {
      const auto visited = effort::spent.visited;
      CHECK_RETURN(pods->apply({.nodes = {{"n3", node_network{"10.99.0.13", "10.244.3.0/24"}}}}));
      CHECK_RETURN(expect(has_routes(2), "a new node has its route"));
      CHECK_RETURN(host::create_bridge("other", ""));
      CHECK_RETURN(pods->apply({.nodes = {{"n3", std::nullopt}}}));
      CHECK_RETURN(host::delete_link("other"));
      alone = all->look_at_network().empty() && effort::spent.visited == visited + 2;
    }
    CHECK_RETURN(expect(alone && has_routes(1), "own routes and idle links cause no look"));
    CHECK_RETURN(host::delete_route("10.244.2.0/24"));
    CHECK_RETURN(expect(all->look_at_network().size() == 1 && has_routes(1), "a route is back"));
    CHECK_RETURN(expect(comes_to_rest(), "it rests again"));
    CHECK_RETURN(host::set_down("eth0"));
    CHECK_RETURN(host::set_up("eth0"));
    CHECK_RETURN(pods->apply({}));
    CHECK_RETURN(expect(has_routes(1), "routes that went with their link are back"));
    std::filesystem::remove(options.cni_file);
    CHECK_RETURN(pods->apply({}));
    return expect(std::filesystem::exists(options.cni_file), "the CNI file is back");
  }));
}

TEST_CASE("host gateway: one node that cannot be reached does not keep the others out") {
  if (!is_root())
    return;
  folder data;
  space here;
  space fabric;
  CHECK(within(fabric, [&]() -> result<void> {
    CHECK_RETURN(host::create_bridge("fab0", ""));
    return host::create_veth("v1", "fab0", "eth0", here.pid());
  }));
  CHECK(within(here, [&]() -> result<void> {
    CHECK_RETURN(join_fabric("10.99.0.11/24"));
    auto all = nodes;
    all["elsewhere"] = {"192.0.2.1", "10.244.9.0/24"};
    auto options = options_of(data, "n1");
    host_gateway gateway{options};
    auto done = gateway.apply(plan_pod_network(options, all));
    CHECK_RETURN(expect(!done && done.error().message.find("10.244.9.0/24") != std::string::npos,
                        "the failure names the subnet"));
    OR_RETURN(auto routes, host::own_routes());
    CHECK_RETURN(expect(routes.size() == 1, "the other route is there"));
    return expect(std::filesystem::exists(options.cni_file), "and the CNI file");
  }));
}

TEST_CASE("pod network: pods of two nodes reach each other, also by a cluster IP on one bridge") {
  if (!is_root())
    return;
  if (!std::filesystem::exists("/usr/lib/cni/bridge")) {
    MESSAGE("skipped: needs the CNI plugins in /usr/lib/cni");
    return;
  }
  folder data1;
  folder data2;
  space fabric;
  space node1;
  space node2;
  space a; // pods: a and b on n1, c on n2
  space b;
  space c;
  CHECK(within(fabric, [&]() -> result<void> {
    CHECK_RETURN(host::create_bridge("fab0", ""));
    CHECK_RETURN(host::create_veth("v1", "fab0", "eth0", node1.pid()));
    return host::create_veth("v2", "fab0", "eth0", node2.pid());
  }));
  auto start = [&](const folder& data, const std::string& name,
                   const std::string& address) -> result<void> {
    CHECK_RETURN(join_fabric(address));
    auto options = options_of(data, name);
    return host_gateway{options}.apply(plan_pod_network(options, nodes));
  };
  CHECK(within(node1, [&]() -> result<void> {
    CHECK_RETURN(start(data1, "n1", "10.99.0.11/24"));
    CHECK_RETURN(add_pod(data1, a, "a"));
    return add_pod(data1, b, "b");
  }));
  CHECK(within(node2, [&]() -> result<void> {
    CHECK_RETURN(start(data2, "n2", "10.99.0.12/24"));
    return add_pod(data2, c, "c");
  }));
  auto ip_a = pod_address(data1, "a");
  auto ip_b = pod_address(data1, "b");
  auto ip_c = pod_address(data2, "c");
  CHECK(ip_a.starts_with("10.244.1."));
  CHECK(ip_c.starts_with("10.244.2."));
  // A server answers with the address that it sees: a pod keeps its own on the way.
  spaces::server on_b{b, 8080};
  spaces::server on_c{c, 8080};
  CHECK(within(a, [&] { return expect(spaces::asked(ip_c, 8080) == ip_a, "a reaches c"); }));
  CHECK(within(a, [&] { return expect(spaces::asked(ip_b, 8080) == ip_a, "a reaches b"); }));
  CHECK(within(node1, [&]() -> result<void> {
    auto options = options_of(data1, "n1");
    CHECK_RETURN(host::delete_link("cbr0"));
    CHECK_RETURN(expect(spaces::asked(ip_b, 8080).empty(), "without the bridge there is no way"));
    return host_gateway{options}.apply(plan_pod_network(options, nodes));
  }));
  CHECK(within(a, [&] { return expect(spaces::asked(ip_c, 8080) == ip_a, "a reaches c again"); }));
  CHECK(within(a, [&] { return expect(spaces::asked(ip_b, 8080) == ip_a, "a reaches b again"); }));
  CHECK(within(node1, [&]() -> result<void> {
    const proxy_options ranges{.cluster_cidr = "10.244.0.0/16",
                                           .service_cidr = "10.96.0.0/12",
                                           .no_masquerade = {}};
    OR_RETURN(auto table, open_proxy({.families = {ranges}}));
    auto serve = [&](const std::string& ip) {
      route_changes out;
      out.services["default/web"] =
        std::make_shared<const std::vector<service_route>>(std::vector<service_route>{
          {.name = "default/web:",
           .ways = {{.address = "10.96.0.20", .port = 80, .endpoints = {{ip, 8080}}}}}});
      return table->apply(out);
    };
    auto reached = [&](const space& from, const std::string& seen, const char* what) {
      return expect(
        within(from, [&] { return expect(spaces::asked("10.96.0.20", 80) == seen, what); }), what);
    };
    CHECK_RETURN(serve(ip_b));
    CHECK_RETURN(reached(a, ip_a, "a reaches b, its neighbour, by the cluster IP"));
    CHECK_RETURN(reached(b, "10.244.1.1", "b reaches itself by the cluster IP"));
    // Without br_netfilter answers on the bridge would not be translated back.
    CHECK_RETURN(host::write_sysctl(host::bridged_setting, "0"));
    CHECK_RETURN(expect(!table->verify(), "the proxy notices"));
    CHECK_RETURN(serve(ip_b));
    CHECK_RETURN(reached(a, "10.244.1.1", "a reaches b all the same, by the node's address"));
    CHECK_RETURN(serve(ip_c));
    return reached(a, ip_a, "a reaches c on the other node by the cluster IP");
  }));
}

} // namespace
} // namespace troupe::netd

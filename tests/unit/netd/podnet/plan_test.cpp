#include "config/base/random.hpp"
#include "netd/podnet/plan.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::netd {
namespace {

const podnet_options options{.node = "n1",
                             .cluster_cidr = "10.244.0.0/16",
                             .cni_file = "/data/cni/net.d/10-troupe.conflist",
                             .ipam_dir = "/data/cni/addresses"};

host::route by(const std::string& destination, const std::string& gateway,
               const std::string& device = {}) {
  return {.destination = destination, .via = gateway, .device = device};
}

TEST_CASE("pod network: each other node's subnet is reached by its address") {
  auto plan = plan_pod_network(options, {{"n1", {"10.99.0.11", "10.244.1.0/24"}},
                                         {"n2", {"10.99.0.12", "10.244.2.0/24"}},
                                         {"n3", {"10.99.0.13", "10.244.3.0/24"}}});
  CHECK(plan.self == node_network{"10.99.0.11", "10.244.1.0/24"});
  CHECK(plan.routes
        == std::vector<host::route>{by("10.244.2.0/24", "10.99.0.12"),
                                    by("10.244.3.0/24", "10.99.0.13")});
}

TEST_CASE("pod network: which subnets have no route") {
  using nodes = std::map<std::string, node_network>;
  const node_network self{"10.99.0.11", "10.244.1.0/24"};
  struct row {
    const char* name;
    nodes all;
    std::size_t routes;
  };
  const row rows[] = {
    {"outside of the cluster's", {{"n1", self}, {"n2", {"10.99.0.12", "10.0.0.0/8"}}}, 0},
    {"the default route", {{"n1", self}, {"n2", {"10.99.0.12", "0.0.0.0/0"}}}, 0},
    {"this node's own, given twice", {{"n1", self}, {"n2", {"10.99.0.12", "10.244.1.0/24"}}}, 0},
    {"given twice elsewhere",
     {{"n1", self},
      {"n2", {"10.99.0.12", "10.244.2.0/24"}},
      {"n3", {"10.99.0.13", "10.244.2.0/24"}}},
     1},
    {"at this node's address", {{"n1", self}, {"n2", {"10.99.0.11", "10.244.2.0/24"}}}, 0},
    {"before this node has one", {{"n2", {"10.99.0.12", "10.244.2.0/24"}}}, 1},
  };
  for (const auto& r : rows) {
    CAPTURE(r.name);
    CHECK(plan_pod_network(options, r.all).routes.size() == r.routes);
  }
}

TEST_CASE("pod network: a Node has a network once it has an address and a subnet") {
  auto read = [](const std::string& cidr, const std::string& addresses) {
    auto o = api::parse_object(
      share(R"({"apiVersion":"v1","kind":"Node","metadata":{"name":"n1"},"spec":{"podCIDR":")"
            + cidr + R"("},"status":{"addresses":)" + addresses + "}}"),
      revision{1});
    REQUIRE(o.has_value());
    return network_of(*o);
  };
  const std::string addresses =
    R"([{"type":"Hostname","address":"n1"},{"type":"InternalIP","address":"10.99.0.11"}])";
  CHECK(read("10.244.1.0/24", addresses) == node_network{"10.99.0.11", "10.244.1.0/24"});
  CHECK_FALSE(read("", addresses));
  CHECK_FALSE(read("10.244.1.0/24", "[]"));
  for (const auto* bad :
       {"10.244.1.0", "10.244.1.7/24", "10.244.1.0/33", "10.244.1.0/2x", "fd00::1/64"}) {
    CAPTURE(bad);
    CHECK_FALSE(read(bad, addresses));
  }
}

TEST_CASE("pod network: a Node's second family, its offer and its version are read") {
  auto o = api::parse_object(
    share(
      R"({"apiVersion":"v1","kind":"Node","metadata":{"name":"n1",)"
      R"("annotations":{"troupe.io/pod-network":"{\"mode\":\"udp\",\"udpPort\":7}"}},)"
      R"("spec":{"podCIDR":"FD00:0:0:1::/64","podCIDRs":["FD00:0:0:1::/64","10.244.1.0/24"]},)"
      R"("status":{"addresses":[{"type":"InternalIP","address":"fd99::0011"},)"
      R"({"type":"ExternalIP","address":"192.0.2.1"},{"type":"InternalIP","address":"10.99.0.11"}],)"
      R"("nodeInfo":{"kubeletVersion":"v1.36.0+troupe.0"}}})"),
    revision{1});
  REQUIRE(o.has_value());
  CHECK(network_of(*o)
        == node_network{.address = "fd99::11",
                        .pod_cidr = "fd00:0:0:1::/64",
                        .second_address = "10.99.0.11",
                        .second_pod_cidr = "10.244.1.0/24",
                        .offers = offer{.mode = pod_mode::udp, .udp_port = 7},
                        .released = true});
}

TEST_CASE("pod network: what peers derive from a subnet is the same in every version") {
  CHECK(mac_of("10.244.1.0/24", 0x06) == "06:54:0a:f4:01:00");
  CHECK(mac_of("fd00:10:244:1::/64", 0x06) == "06:f8:fa:62:82:91");
}

TEST_CASE("offer: what another node has published is read with care") {
  const offer usual{pod_mode::vxlan, true, 8472, 84};
  CHECK(text(usual) == R"({"directRouting":true,"mode":"vxlan","vxlanID":84,"vxlanPort":8472})");
  const std::pair<const char*, std::optional<offer>> rows[] = {
    {"", std::nullopt},
    {"[1]", std::nullopt},
    {"{}", offer{}},
    {R"({"mode":"wireguard","key":"k","vxlanPort":1,"vxlanID":2})",
     offer{pod_mode::routes, true, 1, 2}},
    {R"({"mode":"vxlan","vxlanPort":8472,"vxlanID":16777216})", offer{pod_mode::vxlan}},
    {R"({"mode":3,"udpPort":65536,"bgpPort":-1,"vxlanPort":"1","directRouting":0})", offer{}}};
  for (const auto& row : rows)
    CHECK_MESSAGE((read_offer(row.first) == row.second), std::string{row.first});
}

TEST_CASE("offer: both ends agree, on something that both accept, and on their mode if it is one") {
  random_source random{31};
  auto any = [&] {
    auto port = [&] { return static_cast<std::uint16_t>(random.below(3)); };
    const offer out{static_cast<pod_mode>(random.below(4)),
                    random.chance(1, 2),
                    port(),
                    static_cast<std::uint32_t>(random.between(1, 2)),
                    port(),
                    port()};
    return out.vxlan_port == 0 ? out.without(pod_mode::vxlan) : out;
  };
  for (int round = 0; round < 3000; ++round) {
    const auto a = any();
    const auto b = any();
    auto is_shared = [&](pod_mode m) {
      return m == pod_mode::routes
             || (a.port_of(m) != 0 && a.port_of(m) == b.port_of(m)
                 && (m != pod_mode::vxlan || a.vxlan_id == b.vxlan_id));
    };
    const auto both = agree(a, b);
    REQUIRE(read_offer(text(a)) == a);
    REQUIRE(both == agree(b, a));
    REQUIRE((is_shared(both.by) && is_shared(both.overlay) && both.overlay != pod_mode::bgp));
    REQUIRE(agree(a, b, false).overlay != pod_mode::vxlan);
    if (a.mode == b.mode && is_shared(a.mode))
      REQUIRE(both.by == a.mode);
    else
      REQUIRE((both.by != pod_mode::routes) == std::ranges::any_of(carried_modes, is_shared));
  }
}

TEST_CASE("pod network: only pod routes are taken away, only what differs is set") {
  std::vector<host::route> own{
    by("default", "10.99.0.1", "eth0"), by("10.244.2.0/24", "10.99.0.12", "eth0"),
    by("10.244.3.0/24", "10.99.0.13", "eth0"), by("10.244.4.0/24", "10.99.0.14", "eth0")};
  std::vector<host::route> wanted{by("10.244.2.0/24", "10.99.0.12"),
                                  by("10.244.3.0/24", "10.99.0.33"),
                                  by("10.244.5.0/24", "10.99.0.15")};
  CHECK(differ(options, own, wanted)
        == route_difference{
          .set = {by("10.244.3.0/24", "10.99.0.33"), by("10.244.5.0/24", "10.99.0.15")},
          .gone = {"10.244.4.0/24"}});
  CHECK(differ(options, own, own) == route_difference{});
  CHECK(differ(options, {own[1]}, {by("10.244.2.0/24", "10.99.0.12", "eth1")}).set.size() == 1);
}

TEST_CASE("pod network: the CNI configuration names the bridge, the subnet and the port mapper") {
  auto list = nlohmann::json::parse(cni_config(options, {"10.244.1.0/24"}, 1450));
  CHECK(list == nlohmann::json::parse(R"({
    "cniVersion": "0.4.0", "name": "troupe", "plugins": [
      {"type": "bridge", "bridge": "cbr0", "isGateway": true, "forceAddress": true,
       "ipMasq": false, "hairpinMode": true, "mtu": 1450,
       "ipam": {"type": "host-local", "dataDir": "/data/cni/addresses",
                "ranges": [[{"subnet": "10.244.1.0/24"}]], "routes": [{"dst": "0.0.0.0/0"}]}},
      {"type": "portmap", "capabilities": {"portMappings": true}}]})"));
}

TEST_CASE("pod network: the runtime's record of a pod says where it hangs") {
  auto record = [](const std::string& network, const std::string& bridge) {
    return nlohmann::json{
      {"networkName", network},
      {"result",
       {{"interfaces",
         {{{"name", bridge}, {"mac", "0a:00:00:00:00:01"}},
          {{"name", "veth1"}},
          {{"name", "eth0"}}}},
        {"ips", {{{"address", "10.244.1.7/24"}, {"gateway", "10.244.1.1"}, {"interface", 2}}}}}}}
      .dump();
  };
  CHECK(read_port(options, record("troupe", "cbr0"))
        == pod_port{"veth1", {"10.244.1.1/24"}, "0a:00:00:00:00:01"});
  CHECK(!read_port(options, record("other", "cbr0")));
  CHECK(!read_port(options, record("troupe", "docker0")));
  for (const char* odd : {"", "{", "[]", R"({"networkName": "troupe", "result": {}})",
                          R"({"networkName": "troupe", "result": {"interfaces": [], "ips": []}})"})
    CHECK(!read_port(options, odd));
}

} // namespace
} // namespace troupe::netd

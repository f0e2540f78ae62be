#include "actors/network/drivers.hpp"

#include <doctest/doctest.h>

namespace troupe::network {
namespace {

TEST_CASE("network drivers: each setting asks for its own") {
  settings::node with{.data_dir = "/data"};
  with.network = settings::pod_network::none;
  with.proxy = settings::proxy_mode::none;
  auto none = make_drivers(with);
  REQUIRE(none.has_value());
  CHECK_FALSE(none->proxy);
  CHECK_FALSE(none->pods);
  CHECK(none->announcement->get() == ""); // an earlier one is removed
  with.network = settings::pod_network::host_gw;
  with.proxy = settings::proxy_mode::nftables;
  auto both = make_drivers(with); // touches nothing yet
  REQUIRE(both.has_value());
  CHECK(both->proxy);
  CHECK(both->pods);
  with.runtime = settings::runtime_kind::simulated;
  CHECK_FALSE(make_drivers(with)->pods);
}

TEST_CASE("network drivers: settings that cannot work are refused with the fix") {
  const std::vector<std::pair<void (*)(settings::node&), std::string>> rows{
    {[](settings::node& n) { n.pod_mtu = 500; },
     "podMTU: 500 is too small for IPv4; give at least 576"},
    {[](settings::node& n) {
       n.pod_mtu = 1200;
       n.net.second_pod_cidr = "fd00::/56";
     },
     "give at least 1280"},
    {[](settings::node& n) { n.vxlan_port = n.udp_overlay_port; }, "are both 8285"},
    {[](settings::node& n) {
       n.network = settings::pod_network::bgp;
       n.bgp_peers = {{"router", "1"}};
     },
     "bgpPeers"}};
  for (const auto& row : rows) {
    settings::node with{.data_dir = "/data"};
    row.first(with);
    const auto message = make_drivers(with).error().message;
    CHECK_MESSAGE(message.find(row.second) != std::string::npos, message);
    CHECK(check_drivers(with).error().message == message);
  }
}

TEST_CASE("network drivers: an interface that is not there is refused by name") {
  settings::node with{.data_dir = "/data"};
  with.fabric_interface = "nosuch0";
  CHECK(make_drivers(with).error().message == "iface: there is no interface nosuch0 here");
  CHECK_FALSE(check_drivers(with).has_value());
  with.fabric_interface = "lo";
  CHECK(check_drivers(with).has_value());
  CHECK(make_drivers(with).has_value());
  CHECK(podnet_options_of(with).device == "lo");
}

TEST_CASE("network drivers: the CNI configuration is where the runtime looks") {
  settings::node with{.name = "n1", .data_dir = "/data"};
  CHECK(podnet_options_of(with).cni_file == "/data/cni/net.d/10-troupe.conflist");
  with.runtime_endpoint = "unix:///run/containerd/containerd.sock"; // somebody else's
  CHECK(podnet_options_of(with).cni_file == "/etc/cni/net.d/10-troupe.conflist");
  with.cni_folder = "/opt/cni";
  CHECK(podnet_options_of(with).cni_file == "/opt/cni/10-troupe.conflist");
}

} // namespace
} // namespace troupe::network

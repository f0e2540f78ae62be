// A node's network on a machine that others change too: the drivers of the network actor, fitted to
// the machine's own networks, and the checks that repair them.
#pragma once

#include "netd/firewall/needs.hpp"
#include "netd/host/route_watch.hpp"
#include "netd/host/rule_generation.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/proxy/service_proxy.hpp"
#include "netd/upkeep/fit.hpp"
#include "netd/upkeep/host_ports.hpp"

#include <mutex>

namespace troupe::netd {

/// What the node knows of its surroundings beside the Nodes. Addresses are IPv4.
struct surroundings {
  std::string address{}; // the node's
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
  std::uint16_t dns_port = 0;                // 0: none
  std::vector<std::uint16_t> ports{};        // TCP, of Troupe on this machine
  std::vector<std::uint16_t> member_ports{}; // likewise on the others
  std::uint16_t kubelet_port = 0;            // taken to be the same on all nodes
  bool operator==(const surroundings&) const = default;
};

/// While the kernel reports no change of routes or interfaces, a check looks at no other node but
/// those that it probes.
class upkeep : public std::enable_shared_from_this<upkeep> {
public:
  struct parts {
    podnet_options options;
    std::unique_ptr<service_proxy> rules; // null: no service rules
    std::unique_ptr<host_gateway> pods;   // null: no pod network
    std::function<surroundings()> around; // called on the drivers' and the checks' threads
    bool manage_firewall = true;
  };
  explicit upkeep(parts of);

  /// For the network actor; null without that part. They keep this object alive.
  std::shared_ptr<proxy> as_proxy();
  std::shared_ptr<pod_network> as_pod_network();

  /// The checks, for one thread, which may be another than the drivers'.
  checkup::findings look_at_network();
  checkup::findings look_at_firewall();

private:
  class rules_driver;
  class pods_driver;
  result<void> survey();
  result<void> apply_pods();
  result<void> show_gateway(const std::string& subnet);
  void probe_far_nodes();
  result<void> verify_rules();
  std::optional<firewall::situation> changed_situation();
  checkup::findings look_at_host_ports();

  std::mutex lock_; // of all up to the empty line
  parts of_;
  fitting fitting_;
  host::route_watch watch_;
  bool has_nodes_ = false; // the Nodes are known
  bool has_rules_ = false; // the Services are
  surroundings around_;
  std::set<std::string> repairs_;
  bool made_bridge_ = false;
  bool shows_gateway_ = false;
  bool situation_changed_ = true;

  host_ports host_ports_;
  host::rule_generation rules_;
  /// The firewall's last look found nothing, which holds while these two do.
  std::optional<std::uint32_t> generation_;
  firewall::situation situation_;
};

} // namespace troupe::netd

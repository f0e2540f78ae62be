// A node's network on a machine that others change too: the drivers of the network actor, fitted to
// the machine's own networks, and the checks that repair them.
#pragma once

#include "config/base/board.hpp"
#include "netd/host/route_watch.hpp"
#include "netd/host/rule_generation.hpp"
#include "netd/podnet/carrier_set.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/proxy/service_proxy.hpp"
#include "netd/upkeep/host_ports.hpp"
#include "netd/upkeep/situation.hpp"

#include <mutex>

namespace troupe::netd {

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
    std::unique_ptr<carrier_set> carriers{}; // null: plain routes only, and nothing to publish
  };
  explicit upkeep(parts of);

  /// For the network actor; null without that part. They keep this object alive.
  std::shared_ptr<proxy> as_proxy();
  std::shared_ptr<pod_network> as_pod_network();

  /// What the Node's `offer_annotation` should be. Nothing: that is not known yet. A mode that is
  /// new to a node shows only after a check of the firewall, since its peers then begin to use it.
  std::shared_ptr<const board<std::optional<std::string>>> announcement() const {
    return announced_;
  }

  /// The checks, for one thread, which may be another than the drivers'.
  checkup::findings look_at_network();
  checkup::findings look_at_firewall();

private:
  class rules_driver;
  class pods_driver;
  result<void> survey();
  result<void> apply_pods();
  void take_over();
  void announce();
  result<void> keep_gateway(const podnet_plan& plan, bool looks);
  result<void> save_routed();
  checkup::findings look_at_carriers();
  bool probe_far_nodes(std::unique_lock<std::mutex>& held);
  checkup::findings look_at_pods(std::unique_lock<std::mutex>& held);
  result<void> verify_rules();
  std::optional<std::vector<firewall::situation>> changed_situation();
  checkup::findings look_at_host_ports();

  std::mutex lock_; // of all up to the empty line
  parts of_;
  fitting fitting_;
  host::route_watch watch_;
  bool has_nodes_ = false; // the Nodes are known
  bool has_rules_ = false; // the Services are
  surroundings around_;
  std::vector<std::string> spared_; // as the rules were last told
  std::set<std::string> repairs_;
  bool made_bridge_ = false;
  bool shows_gateway_ = false;
  bool situation_changed_ = true;
  bool took_over_ = false;
  bool ports_open_ = false;
  std::optional<std::set<std::string>> saved_routed_;
  std::shared_ptr<board<std::optional<std::string>>> announced_ =
    std::make_shared<board<std::optional<std::string>>>();

  host_ports host_ports_;
  host::rule_generation rules_;
  /// The firewall's last look found nothing, which holds while these two do.
  std::optional<std::uint32_t> generation_;
  std::vector<firewall::situation> situations_;
};

} // namespace troupe::netd

// How the cluster's ranges and nodes lie among the networks that the machine has. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "netd/model/ranges.hpp"
#include "netd/podnet/plan.hpp"

#include <set>

namespace troupe::netd {

/// What is no IPv4 address among the addresses is passed over.
struct machine_networks {
  std::string address{}; // the node's
  std::vector<host::listed_route> routes{};
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
};

struct fitted {
  podnet_plan plan;                // without what would take an address from the machine
  std::vector<std::string> spared; // see proxy_options
  std::vector<std::string> ceded;
  std::string uplink;  // the interface with the node's address; empty: none has it
  std::string segment; // its network there
  std::size_t far = 0; // living nodes on other segments
  checkup::findings findings;
};

class layout {
public:
  struct network {
    ipv4_range range;
    std::string text; // for people
    bool is_name_server = false;
  };

  /// Takes time by all nodes. The options must outlive it.
  layout(const podnet_options& o, const node_networks& nodes, const machine_networks& machine);
  layout(const layout&) = delete;
  layout& operator=(const layout&) = delete;

  /// Another node has come (`by` is 1) or gone (-1). False: more than its route depends on it, and
  /// the layout must be made again.
  bool follow(const node_network& n, int by);

  /// A node at that address is on this one's link.
  bool is_neighbour(const std::string& address) const;
  /// The machine's route to the pods of a node that is no neighbour; null: it has none.
  const host::listed_route* route_for_pods(const node_network& n) const;
  /// A network of the machine overlaps that pod subnet.
  bool takes(const std::string& subnet) const;

  fitted out; // all but what probes decide

private:
  template <class F> const host::listed_route* narrowest(const std::string& address, F is) const;
  void find_uplink();
  std::vector<network> list_networks(const node_networks& nodes, const machine_networks& machine);
  void fit_pods();
  void fit_services(const std::vector<network>& met);

  const podnet_options& o_;
  std::string address_;
  std::optional<ipv4_range> pods_;
  std::optional<ipv4_range> services_;
  std::vector<std::pair<ipv4_range, host::listed_route>> routes_; // the narrowest first
  std::map<const host::listed_route*, int> for_pods_; // of how many nodes: see route_for_pods
  std::set<std::string> pod_routers_;                 // gateways of routes within the pod range
  std::vector<network> among_pods_;                   // networks that overlap the pod range
};

} // namespace troupe::netd

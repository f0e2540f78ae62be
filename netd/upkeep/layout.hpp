// How the cluster's ranges and nodes lie among the networks that the machine has. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "netd/model/ranges.hpp"
#include "netd/podnet/plan.hpp"

#include <set>

namespace troupe::netd {

/// What is no address among the addresses is passed over.
struct machine_networks {
  std::string address{}; // the node's
  std::vector<host::listed_route> routes{};
  std::vector<std::string> name_servers{};
  std::vector<std::string> masters{};
};

struct fitted {
  podnet_plan plan;                // a layout's has only the routes for the Service ranges
  std::vector<std::string> spared; // see proxy_options
  std::vector<std::string> ceded;
  std::string uplink;  // the interface with the node's address; empty: none has it
  std::string segment; // its network there
  std::size_t probed = 0; // living nodes with which it exchanges probes
  checkup::findings findings;
};

/// One pod subnet of a node, and the node's address of that family; empty: it has none.
struct pod_leg {
  std::string subnet;
  std::string address;
};
std::vector<pod_leg> legs_of(const podnet_options& o, const node_network& n);

class layout {
public:
  struct network {
    ip_range range;
    std::string text;               // for people
    bool may_hold_services = false; // so the machine goes on reaching the Services there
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
  const host::listed_route* route_for_pods(const pod_leg& leg) const;
  /// The machine's route to another machine; null: it has none.
  const host::listed_route* way_to(const std::string& address) const;
  /// A network of the machine overlaps that pod subnet.
  bool takes(const std::string& subnet) const;

  fitted out; // all but what probes decide

private:
  template <class F> const host::listed_route* narrowest(const std::string& address, F is) const;
  void find_uplink();
  std::vector<network> list_networks(const node_networks& nodes, const machine_networks& machine);
  bool follow(const pod_leg& leg, int by);
  bool count_far(const std::string& address, int by);
  void fit_pods(const node_networks& nodes);
  void fit_services(const ip_range& services, const std::vector<network>& met);

  const podnet_options& o_;
  std::string address_;
  std::map<ip_family, std::string> links_; // of this node's addresses; empty: any
  std::vector<ip_range> pods_;
  std::vector<ip_range> services_;
  std::vector<std::pair<ip_range, host::listed_route>> routes_; // the narrowest first
  std::map<const host::listed_route*, int> for_pods_; // of how many nodes: see route_for_pods
  std::set<std::string> pod_routers_;                 // gateways of routes within the pod range
  std::map<ip_range, int> far_among_services_;        // nodes, by their block of 256 addresses
  std::vector<network> among_pods_;                   // networks that overlap the pod range
};

} // namespace troupe::netd

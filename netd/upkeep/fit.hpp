// Fits the cluster's network to the networks that the machine has: those come first. Pure.
#pragma once

#include "netd/upkeep/standing.hpp"

namespace troupe::netd {

/// Another node's change, or the result of a probe, costs that node alone. All nodes are looked at
/// again when the machine or this node changes, or one that collides with the machine's networks.
class fitting {
public:
  /// An empty cluster_cidr or service_cidr collides with nothing.
  explicit fitting(podnet_options o, reaches probed = {})
      : o_(std::move(o)), probed_(std::move(probed)) {}

  /// True: a node has come or gone, or has another address or subnet.
  bool put(const node_changes& changes);
  /// The next plan is whole.
  void set_machine(machine_networks machine);
  const node_networks& nodes() const { return nodes_; }

  /// The nodes on other segments whose turn it is.
  std::vector<node_network> to_probe();
  void note_probe(const std::string& address, bool node_answers, bool gateway_answers);

  /// Its plan has no routes.
  fitted now();
  /// With the routes that may have changed since the last call.
  podnet_plan take_plan();

private:
  using names_by = std::map<std::string, std::set<std::string>>;
  bool put(const std::string& name, const std::optional<node_network>& now);
  void count(const std::string& name, int by);
  void lay_out();
  std::optional<host::route> route_for(const std::string& subnet) const;

  podnet_options o_;
  machine_networks machine_;
  node_networks nodes_;
  names_by by_subnet_;
  reaches probed_;

  std::optional<layout> layout_;     // nothing: it must be made again, and so must the rest
  std::optional<standing> standing_; // nothing: this node has no subnet or no uplink
  names_by targets_;                 // of probes, by address: Ready nodes on other segments
  int far_ = 0;
  std::optional<std::vector<host::route>> all_routes_; // until they are taken
  std::set<std::string> touched_;                      // subnets, since then
};

/// All at once, with the whole plan.
fitted fit(const podnet_options& o, const node_networks& nodes, machine_networks machine,
           reaches probed = {});

} // namespace troupe::netd

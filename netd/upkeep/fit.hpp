// Fits the cluster's network to the networks that the machine has: those come first. Pure.
#pragma once

#include "netd/upkeep/path.hpp"
#include "netd/upkeep/standing.hpp"

namespace troupe::netd {

/// Another node's change, or the result of a probe, costs that node alone. All nodes are looked at
/// again when the machine or this node changes, or one that collides with the machine's networks.
class fitting {
public:
  /// An empty cluster_cidr or service_cidr collides with nothing.
  explicit fitting(podnet_options o, reaches probed = {})
      : o_(std::move(o)), probed_(std::move(probed)) {}

  /// True: a node has come or gone, or has another address, subnet or offer.
  bool put(const node_changes& changes);
  /// The next plan is whole.
  void set_machine(machine_networks machine);
  const node_networks& nodes() const { return nodes_; }

  /// The far nodes whose turn it is, and a few of this link.
  std::vector<node_network> to_probe();
  /// For one of those: the interface by which its gateway is to be probed too, past the overlay.
  /// Empty: that is not needed.
  std::string way_around(const node_network& n);
  /// `around`: what that probe showed. If the gateway stays silent, it chooses the way.
  void note_probe(const std::string& address, bool node_answers, bool gateway_answers,
                  std::optional<bool> around = {});

  /// The names of the nodes whose pods are reached through the site's routers where VXLAN might
  /// serve too: they were before an upgrade, or VXLAN did not get through.
  const std::set<std::string>& routed() const { return routed_; }
  /// Adds those of these nodes that are on other segments.
  void inherit_routed(const std::set<std::string>& names);

  /// Some node's pods are reached by that mode.
  bool sends_by(pod_mode mode);
  /// Another node has that mode as its own, or its pods are reached by it and not `learned` by BGP.
  bool needs(pod_mode mode, const std::set<std::string>& learned = {});

  /// Its plan has no routes.
  fitted now();
  /// With the routes and peers that may have changed since the last call.
  podnet_plan take_plan();

private:
  using names_by = std::map<std::string, std::set<std::string>>;
  bool put(const std::string& name, const std::optional<node_network>& now);
  void count(const std::string& name, int by);
  void lay_out();
  template <class F> void recount(const std::string& address, F change);
  pod_path path_of(const std::string& name) const;
  void note_way(const std::string& name, const node_network& n);
  void want_probes(const std::string& address);
  void judge_pairs(fitted& out) const;
  void plan_subnet(const std::string& subnet, podnet_plan& to) const;

  podnet_options o_;
  machine_networks machine_;
  node_networks nodes_;
  names_by by_subnet_;
  reaches probed_;
  reaches probed_near_; // apart, so that far nodes never wait for their turn behind these
  std::set<std::string> routed_;

  std::optional<layout> layout_;     // nothing: it must be made again, and so must the rest
  std::optional<standing> standing_; // nothing: this node has no subnet or no uplink
  names_by targets_;                 // of probes, by address: living far nodes
  names_by near_targets_;            // likewise, those of this link that show their gateway
  std::set<std::string> near_silent_;                 // names
  std::set<std::string> differing_;                   // see pod_path
  std::map<pod_mode, std::set<std::string>> having_;  // the other nodes, by their own mode
  std::map<pod_mode, std::set<std::string>> reached_; // and by what leads to their pods
  std::set<std::string> stranded_;                    // see pod_path
  bool whole_ = true;                                 // the next plan is
  std::set<std::string> touched_;                     // subnets, since the last one
};

/// All at once, with the whole plan.
fitted fit(const podnet_options& o, const node_networks& nodes, machine_networks machine,
           reaches probed = {});

} // namespace troupe::netd

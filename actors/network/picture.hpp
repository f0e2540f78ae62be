// What the network actor knows of the cluster, and what of it the drivers have not yet done. Pure.
#pragma once

#include "config/api/request.hpp"
#include "netd/model/routes.hpp"
#include "netd/model/stand_in.hpp"
#include "netd/podnet/plan.hpp"

#include <map>
#include <vector>

namespace troupe::network {

class picture {
public:
  explicit picture(netd::podnet_options node, std::vector<netd::service_route> stand_in = {},
                   netd::own_places own = {})
      : node_(std::move(node))
      , routes_(node_.node, std::move(own))
      , stand_in_(std::move(stand_in)) {}

  enum class kind : std::uint8_t { services, slices, nodes };
  /// `whole`: these are all objects there are of the kind.
  void note(kind of, const std::vector<api::event>& events, bool whole);

  /// Nothing until Services and EndpointSlices are known as a whole: with only one of them, rules
  /// that serve would be replaced by some that refuse.
  bool rules_known() const { return services_known_ && slices_known_; }
  /// What the proxy must do next; the first time it is the whole.
  netd::route_changes take_rules();
  /// What of the Services `take_rules` has left out, and why.
  std::vector<netd::objection> take_objections() { return routes_.take_objections(); }
  /// The proxy did not do it: it comes again with the next.
  void put_back(const netd::route_changes& failed);

  bool nodes_known() const { return nodes_known_; }
  /// What the pod network must do next; the first time it is the whole. Most changes of a Node do
  /// not concern it.
  netd::node_changes take_nodes() { return std::exchange(nodes_left_, {}); }
  void put_back(netd::node_changes failed);
  /// This node has an address, and a subnet of the cluster's.
  bool has_subnet() const;
  /// This node's `netd::offer_annotation`. Empty: its Node has none; nothing: there is no Node.
  const std::optional<std::string>& announced() const { return announced_; }

private:
  void note_one(kind of, const api::event& e);
  void put_node(const std::string& name, std::optional<netd::node_network> now);
  void forget_others(kind of, const std::vector<api::event>& present);

  netd::podnet_options node_;
  netd::route_table routes_;
  netd::stand_in stand_in_;
  netd::route_changes left_{.services = {}, .whole = true};
  netd::node_networks nodes_;
  netd::node_changes nodes_left_{.nodes = {}, .whole = true};
  std::optional<std::string> announced_;
  bool services_known_ = false;
  bool slices_known_ = false;
  bool nodes_known_ = false;
};

} // namespace troupe::network

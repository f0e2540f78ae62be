// The pod network as values: each node's subnet, the CNI configuration, the routes between nodes.
//
// Pods of a node share a bridge; packets to another node's pods are routed to its address (host-gw,
// no encapsulation), so all nodes must be neighbours on one link. `podNetwork: vxlan` is served the
// same way until nodes on several links are supported.
#pragma once

#include "config/api/object.hpp"
#include "netd/host/route.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::netd {

struct node_network {
  std::string address;  // InternalIP
  std::string pod_cidr; // "10.244.1.0/24"
  bool lives = false;   // it runs real containers, and the masters hear from it
  bool ready = false;
  instant created{};
  bool shows_gateway = false; // to other segments, also without pods; versions up to 7f46e51 do not
  bool operator==(const node_network&) const = default;
};
using node_networks = std::map<std::string, node_network>; // by name
/// Nothing while the Node has no address or no subnet yet, or one that is not IPv4.
std::optional<node_network> network_of(const api::object& node);

struct node_changes {
  std::map<std::string, std::optional<node_network>> nodes; // nothing: it has no network any more
  bool whole = false;                                       // nodes that are not named have none
  bool empty() const { return nodes.empty() && !whole; }
};

struct podnet_options {
  std::string node;         // this one's name
  std::string cluster_cidr; // subnets outside of it are passed over
  std::string cni_file;     // "DATA/cni/net.d/10-troupe.conflist": the runtime reads its folder
  std::string ipam_dir;     // where host-local keeps which address is whose
  std::string bridge = "cbr0";
  std::string
    device{}; // that leads to the other nodes; empty: the kernel finds it by their addresses
  std::string results = "/var/lib/cni/results"; // what the runtime keeps of each pod's network
  std::string service_cidr{};
  std::vector<std::string> plugins{"/usr/lib/cni", "/opt/cni/bin", "/usr/libexec/cni"}; // of CNI
};

/// A network without host bits within cluster_cidr.
bool is_pod_subnet(const podnet_options& o, const std::string& text);

/// What this node must have.
struct podnet_plan {
  std::optional<node_network> self; // nothing: this node's subnet is not known yet
  std::vector<host::route> routes;  // to the subnets of the others
  bool waits = false;  // no first pod may start: the runtime gets no configuration if it has none
  bool yields = false; // the subnet is somebody else's: the bridge has no address
  bool whole = true;   // else the routes of earlier plans stay, but for those in `gone`
  std::vector<std::string> gone{}; // destinations
  bool operator==(const podnet_plan&) const = default;
};
/// The route to the pods of the node `name`, unless another node has that subnet too. Nothing if
/// the subnet is not the cluster's, or if the node shares its name, address or subnet with `self`.
std::optional<host::route> route_to_pods(const podnet_options& o,
                                         const std::optional<node_network>& self,
                                         const std::string& name, const node_network& n);
/// Whole, with the routes in the order of the nodes' names. Of nodes with one subnet the first has it.
podnet_plan plan_pod_network(const podnet_options& o, const node_networks& nodes);

/// The CNI configuration list (plugins bridge with host-local, portmap) for the pods of this node.
/// Without `gateway` the bridge gets no address.
std::string cni_config(const podnet_options& o, const std::string& pod_cidr, std::uint32_t mtu,
                       bool gateway = true);

/// Where a pod hangs on the bridge.
struct pod_port {
  std::string name;    // the interface on this node
  std::string gateway; // the bridge's address with its prefix length: "10.244.1.1/24"
  std::string mac;     // likewise the bridge's; pods remember it
  bool operator==(const pod_port&) const = default;
};
/// From one file of `results`; nothing when it is of another network or bridge.
std::optional<pod_port> read_port(const podnet_options& o, const std::string& result);

struct route_difference {
  std::vector<host::route> set;  // new, or by another gateway now
  std::vector<std::string> gone; // destinations
  bool operator==(const route_difference&) const = default;
};
/// What turns `own` into `wanted`. Routes to destinations other than the cluster's subnets and the
/// Service range stay.
route_difference differ(const podnet_options& o, const std::vector<host::route>& own,
                        const std::vector<host::route>& wanted);

} // namespace troupe::netd

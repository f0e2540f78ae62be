// The pod network as values: each node's subnet, the CNI configuration, the routes between nodes.
//
// Pods of a node share a bridge. Packets to another node's pods are routed to its address if it is
// on the same link, and else as both nodes agree (offer.hpp).
#pragma once

#include "config/api/object.hpp"
#include "netd/host/route.hpp"
#include "netd/podnet/carrier.hpp"
#include "netd/podnet/offer.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::netd {

/// Addresses and subnets are canonical, of either IP family.
struct node_network {
  std::string address;  // the first InternalIP
  std::string pod_cidr; // "10.244.1.0/24"
  bool lives = false;   // it runs real containers, and the masters hear from it
  bool ready = false;
  instant created{};
  bool shows_gateway = false; // to other segments, also without pods; versions up to 7f46e51 do not
  std::string second_address{};  // of the other family; empty: it has none
  std::string second_pod_cidr{}; // likewise
  std::optional<offer> offers{}; // what it has published
  bool released = false; // its version knows only routes; `offers` is then left from a downgrade
  bool operator==(const node_network&) const = default;
};
using node_networks = std::map<std::string, node_network>; // by name
/// Nothing while the Node has no address or no subnet yet.
std::optional<node_network> network_of(const api::object& node);
/// The primary first.
std::vector<std::string> addresses_of(const node_network& n);
/// Empty: it has none of that family.
std::string address_of(const node_network& n, ip_family of);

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
  std::string second_cluster_cidr{}; // dual stack; else empty
  std::string second_service_cidr{};
  offer accepts{};                        // the node's mode, and the ports of all modes
  std::uint32_t pod_mtu = 0;              // bytes; 0: what the pod network carries
  bool ipv6_node = false;                 // nodeIP is IPv6
  std::string data_dir{};                 // the node's
  std::vector<std::string> bgp_routers{}; // addresses
};

/// The cluster's, the primary first; none for an empty cluster_cidr.
std::vector<std::string> pod_ranges(const podnet_options& o);
/// A network without host bits within one of them.
bool is_pod_subnet(const podnet_options& o, const std::string& text);
/// Those of the node that are, the primary first; none unless the primary is.
std::vector<std::string> subnets_of(const podnet_options& o, const node_network& n);
/// The bridge's address in a subnet: "10.244.1.1".
std::string gateway_of(const std::string& subnet);
/// A number that follows from a subnet. IPv4 subnets that do not overlap differ in its low 32 bits.
std::uint64_t digest_of(const std::string& subnet);
/// A MAC address that follows from a subnet. Peers rely on it: it is the same in all versions.
std::string mac_of(const std::string& subnet, std::uint8_t first_byte);

/// Another node that this one needs a carrier for.
struct peer {
  std::string name;
  carried_node node;
  std::vector<pod_mode> by; // one or two of `carried_modes`
  bool operator==(const peer&) const = default;
};

/// What this node must have.
struct podnet_plan {
  std::optional<node_network> self; // nothing: this node's subnet is not known yet
  std::vector<host::route> routes;  // to the subnets of the others
  bool waits = false;  // no first pod may start: the runtime gets no configuration if it has none
  bool yields = false; // the subnet is somebody else's: the bridge has no address
  bool whole = true;   // else earlier routes and peers stay, but for those named here
  std::vector<std::string> gone{}; // destinations
  std::map<std::string, std::optional<peer>> peers{}; // by primary subnet; nothing: it has none
  std::uint32_t overhead = 0; // bytes: the most that an overlay in use adds to a packet
  bool operator==(const podnet_plan&) const = default;
};
/// The plain route to the pods of the node `name`, unless another node has that subnet too. Nothing
/// if the subnet is not the cluster's, or if the node shares its name, address or subnet with
/// `self`.
std::optional<host::route> route_to_pods(const podnet_options& o,
                                         const std::optional<node_network>& self,
                                         const std::string& name, const node_network& n);
/// Whole, with plain routes to the primary subnets, in the order of the nodes' names. Of nodes with
/// one subnet the first has it.
podnet_plan plan_pod_network(const podnet_options& o, const node_networks& nodes);

/// The CNI configuration list (plugins bridge with host-local, portmap) for the pods of this node.
/// Without `gateway` the bridge gets no address.
std::string cni_config(const podnet_options& o, const std::vector<std::string>& subnets,
                       std::uint32_t mtu, bool gateway = true);

/// Where a pod hangs on the bridge.
struct pod_port {
  std::string name;    // the interface on this node
  std::vector<std::string> gateways; // the bridge's addresses: "10.244.1.1/24"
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
/// Service ranges stay.
route_difference differ(const podnet_options& o, const std::vector<host::route>& own,
                        const std::vector<host::route>& wanted);

} // namespace troupe::netd

#include "netd/upkeep/layout.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

using checkup::severity;
using network = layout::network;

constexpr int widest_network = 8; // wider routes are defaults, as a VPN's 0.0.0.0/1 is

/// Without those that lie within another.
std::string described(const std::vector<network>& some) {
  std::vector<std::string> out;
  for (const auto& one : some) {
    auto holds_it = [&](const network& n) {
      return n.range.holds(one.range) && (n.range != one.range || &n < &one);
    };
    if (out.size() <= most_named && std::ranges::none_of(some, holds_it))
      out.push_back(one.text);
  }
  return first_of(out);
}

bool is_direct(const host::listed_route& r) { return !r.local && r.via.empty(); }

std::vector<network> meeting(const std::vector<network>& all, const ipv4_range& range) {
  std::vector<network> met;
  std::ranges::copy_if(all, std::back_inserter(met),
                       [&](const network& n) { return overlap(n.range, range); });
  return met;
}

} // namespace

layout::layout(const podnet_options& o, const node_networks& nodes, const machine_networks& machine)
    : o_(o)
    , address_(machine.address)
    , pods_(ipv4_range::parse(o.cluster_cidr))
    , services_(ipv4_range::parse(o.service_cidr)) {
  out.plan = plan_pod_network(o, nodes);
  for (const auto& r : machine.routes)
    if (auto to = ipv4_range::parse(r.destination);
        to && r.device != o.bridge && (!r.own || to->bits < widest_network))
      routes_.emplace_back(*to, r);
  std::ranges::stable_sort(routes_, std::greater{}, [](const auto& r) { return r.first.bits; });
  find_uplink();
  const auto networks = list_networks(nodes, machine);
  if (pods_) {
    among_pods_ = meeting(networks, *pods_);
    fit_pods();
  }
  if (services_)
    fit_services(meeting(networks, *services_));
}

/// The narrowest route there that is so; null: none.
template <class F>
const host::listed_route* layout::narrowest(const std::string& address, F is) const {
  auto found = std::ranges::find_if(routes_, [&, one = range_of(address)](const auto& r) {
    return r.first.holds(one) && is(r.second);
  });
  return found == routes_.end() ? nullptr : &found->second;
}

void layout::find_uplink() {
  const auto* own = narrowest(address_, [](const auto& r) { return r.local; });
  if (own == nullptr)
    return;
  out.uplink = own->device;
  const auto* link = narrowest(address_, is_direct);
  out.segment = link != nullptr && link->device == out.uplink ? link->destination : address_;
}

/// A peer on another of the machine's links has no way back to the node's address.
bool layout::is_neighbour(const std::string& address) const {
  const auto& link = o_.device.empty() ? out.uplink : o_.device;
  auto on_link = [&](const auto& r) { return is_direct(r) && (link.empty() || r.device == link); };
  return address == address_ || narrowest(address, on_link) != nullptr;
}

/// An operator may have taught the routers, and sent the pods there the way of their node.
const host::listed_route* layout::route_for_pods(const node_network& n) const {
  auto is_far = [](const auto& r) { return !r.local; };
  const auto* to_node = narrowest(n.address, is_far);
  const auto* to_pods = narrowest(n.pod_cidr, is_far);
  const bool same_way = to_node != nullptr && to_pods != nullptr && !to_pods->via.empty()
                        && to_pods->via == to_node->via;
  return same_way && (to_pods->destination == n.pod_cidr || to_pods->destination == o_.cluster_cidr)
           ? to_pods
           : nullptr;
}

bool layout::takes(const std::string& subnet) const {
  return std::ranges::any_of(among_pods_, [&, range = range_of(subnet)](const network& n) {
    return pods_->holds(n.range) && overlap(n.range, range);
  });
}

std::vector<network> layout::list_networks(const node_networks& nodes,
                                           const machine_networks& machine) {
  std::set<std::string> neighbours; // their addresses, with this node's
  for (const auto& [name, n] : nodes)
    if (is_neighbour(n.address))
      neighbours.insert(n.address);
    else if (const auto* route = route_for_pods(n))
      ++for_pods_[route];
  std::vector<network> all;
  auto add_machine = [&](const std::string& what, const std::string& address, bool names = false) {
    if (auto one = ipv4_range::parse(address))
      all.push_back({*one, what + address, names});
  };
  for (const auto& [range, r] : routes_) {
    const bool within = pods_ && pods_->holds(range);
    if (within)
      pod_routers_.insert(r.via);
    const bool to_pods = for_pods_.contains(&r) || (within && neighbours.contains(r.via));
    if (range.bits >= widest_network && !to_pods)
      all.push_back({range, r.destination + " on " + r.device});
    add_machine("the router ", r.via);
  }
  for (const auto& one : machine.name_servers)
    add_machine("the name server ", one, true);
  for (const auto& one : machine.masters)
    add_machine("the master at ", one);
  for (const auto& one : neighbours)
    add_machine("the node at ", one);
  return all;
}

bool layout::follow(const node_network& n, int by) {
  if (takes(n.pod_cidr))
    return false;
  if (is_neighbour(n.address)) {
    const auto at = range_of(n.address);
    return !pod_routers_.contains(n.address) && !(pods_ && pods_->holds(at))
           && !(services_ && services_->holds(at));
  }
  const auto* route = route_for_pods(n); // others must need it too
  return route == nullptr || (for_pods_[route] += by) > (by > 0 ? 1 : 0);
}

void layout::fit_services(const std::vector<network>& met) {
  std::vector<ipv4_range> spared;
  std::vector<ipv4_range> ceded;
  for (const auto& n : met) {
    auto within = services_->holds(n.range);
    spared.push_back(within ? n.range : *services_);
    if (within && n.range != *services_ && !n.is_name_server) // which may be a Service
      ceded.push_back(n.range);
  }
  out.spared = merged(spared);
  out.ceded = merged(ceded);
  // The kernel wants a route before the rules see a packet.
  if (!out.uplink.empty() && std::ranges::none_of(routes_, [&](const auto& r) {
        return r.second.main && r.first.holds(*services_);
      }))
    out.plan.routes.push_back({o_.service_cidr, {}, out.uplink});
  if (!met.empty())
    out.findings.push_back(
      {severity::degraded, "ServiceRangeCollision",
       "the Service range " + o_.service_cidr + " overlaps " + described(met)
         + ": where a Service has a machine's address, only one of them is reached",
       "move that network, or found the cluster again with another serviceClusterIPRange"});
}

void layout::fit_pods() {
  std::vector<std::string> lost;
  std::erase_if(out.plan.routes, [&](const host::route& r) {
    if (takes(r.destination))
      lost.push_back(r.destination);
    return takes(r.destination) || !is_neighbour(r.via);
  });
  out.plan.yields = out.plan.self && takes(out.plan.self->pod_cidr);
  out.plan.waits = out.plan.yields;
  if (among_pods_.empty())
    return;
  auto so = out.plan.yields ? ": this node's pods, in " + out.plan.self->pod_cidr + ", are cut off"
            : lost.empty()  ? std::string{": an address in both is a pod's or a machine's"}
                            : ": this node does not reach the pods in " + first_of(lost);
  out.findings.push_back(
    {out.plan.yields ? severity::unfit : severity::degraded, "PodRangeCollision",
     "the pod range " + o_.cluster_cidr + " overlaps " + described(among_pods_) + so,
     "remove or move that network, or found the cluster again with another clusterCIDR"});
}

} // namespace troupe::netd

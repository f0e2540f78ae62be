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

std::vector<network> meeting(const std::vector<network>& all, const ip_range& range) {
  std::vector<network> met;
  std::ranges::copy_if(all, std::back_inserter(met),
                       [&](const network& n) { return n.range.overlaps(range); });
  return met;
}

std::vector<ip_range> parsed_ranges(const std::vector<std::string>& some) {
  std::vector<ip_range> out;
  for (const auto& one : some)
    if (const auto range = ip_range::parse(one))
      out.push_back(*range);
  return out;
}

bool lies_within(const std::vector<ip_range>& some, const ip_range& one) {
  return std::ranges::any_of(some, [&](const ip_range& range) { return range.holds(one); });
}

} // namespace

std::vector<pod_leg> legs_of(const podnet_options& o, const node_network& n) {
  std::vector<pod_leg> out;
  for (const auto& subnet : subnets_of(o, n))
    out.push_back({subnet, address_of(n, family_of(subnet))});
  return out;
}

layout::layout(const podnet_options& o, const node_networks& nodes, const machine_networks& machine)
    : o_(o)
    , address_(machine.address)
    , pods_(parsed_ranges(pod_ranges(o)))
    , services_(parsed_ranges({o.service_cidr, o.second_service_cidr})) {
  if (const auto self = nodes.find(o.node);
      self != nodes.end() && is_pod_subnet(o, self->second.pod_cidr))
    out.plan.self = self->second;
  for (const auto& r : machine.routes)
    if (auto to = ip_range::parse(r.destination); to && r.device != o.bridge
                                                  && !host::is_pod_device(r.device)
                                                  && (!r.own || to->bits < widest_network))
      routes_.emplace_back(*to, r);
  std::ranges::stable_sort(routes_, std::greater{}, [](const auto& r) { return r.first.bits; });
  find_uplink();
  auto networks = list_networks(nodes, machine);
  for (const auto& range : pods_)
    std::ranges::move(meeting(networks, range), std::back_inserter(among_pods_));
  fit_pods(nodes);
  for (const auto& [block, count] : far_among_services_) // any address that a Node names: no ceding
    networks.push_back({block, "the nodes in " + block.cidr(), true});
  for (const auto& range : services_)
    fit_services(range, meeting(networks, range));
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
  auto device_with = [&](const std::string& address) {
    const auto* own = narrowest(address, [](const auto& r) { return r.local; });
    return own == nullptr ? std::string{} : own->device;
  };
  if (const auto& self = out.plan.self; self && !self->second_address.empty())
    links_[family_of(self->second_address)] = device_with(self->second_address);
  links_[family_of(address_)] = out.uplink = device_with(address_);
  if (out.uplink.empty())
    return;
  const auto* link = narrowest(address_, is_direct);
  out.segment = link != nullptr && link->device == out.uplink ? link->destination : address_;
}

/// A peer on another of the machine's links has no way back to the node's address.
bool layout::is_neighbour(const std::string& address) const {
  const auto own = links_.find(family_of(address));
  if (address.empty() || own == links_.end())
    return false;
  const auto& link = o_.device.empty() ? own->second : o_.device;
  auto on_link = [&](const auto& r) { return is_direct(r) && (link.empty() || r.device == link); };
  return address == address_ || narrowest(address, on_link) != nullptr;
}

const host::listed_route* layout::way_to(const std::string& address) const {
  return address.empty() ? nullptr : narrowest(address, [](const auto& r) { return !r.local; });
}

/// An operator may have taught the routers, and sent the pods there the way of their node.
const host::listed_route* layout::route_for_pods(const pod_leg& leg) const {
  const auto* to_node = way_to(leg.address);
  const auto* to_pods = way_to(leg.subnet);
  const bool same_way = to_node != nullptr && to_pods != nullptr && !to_pods->via.empty()
                        && to_pods->via == to_node->via;
  return same_way
             && (to_pods->destination == leg.subnet
                 || std::ranges::count(pods_, range_of(to_pods->destination)) != 0)
           ? to_pods
           : nullptr;
}

bool layout::takes(const std::string& subnet) const {
  return std::ranges::any_of(among_pods_, [&, range = range_of(subnet)](const network& n) {
    return lies_within(pods_, n.range) && n.range.overlaps(range);
  });
}

std::vector<network> layout::list_networks(const node_networks& nodes,
                                           const machine_networks& machine) {
  std::set<std::string> neighbours; // their addresses, with this node's
  for (const auto& [name, n] : nodes) {
    for (const auto& address : addresses_of(n))
      if (is_neighbour(address))
        neighbours.insert(address);
      else
        count_far(address, 1);
    for (const auto& leg : legs_of(o_, n))
      if (const auto* route = neighbours.contains(leg.address) ? nullptr : route_for_pods(leg))
        ++for_pods_[route];
  }
  std::vector<network> all;
  auto add_machine = [&](const std::string& what, const std::string& address, bool names = false) {
    if (auto one = ip_range::parse(address))
      all.push_back({*one, what + address, names});
  };
  for (const auto& [range, r] : routes_) {
    const bool within = lies_within(pods_, range);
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

/// By blocks, since a whole site may lie in the Service range: its nodes then cost few rules, and
/// most come and go without a change. False: the block has got its first node, or lost its last.
bool layout::count_far(const std::string& address, int by) {
  const auto at = ip_range::parse_address(address);
  if (!at || !lies_within(services_, *at))
    return true;
  const auto block = range_of(address + '/' + std::to_string(at->bits - 8));
  return (far_among_services_[block] += by) > (by > 0 ? 1 : 0);
}

bool layout::follow(const pod_leg& leg, int by) {
  if (takes(leg.subnet))
    return false;
  const auto* route = is_neighbour(leg.address) ? nullptr : route_for_pods(leg);
  return route == nullptr || (for_pods_[route] += by) > (by > 0 ? 1 : 0); // others need it too
}

bool layout::follow(const node_network& n, int by) {
  auto matters = [&](const std::string& address) {
    const auto at = range_of(address);
    if (!is_neighbour(address))
      return !count_far(address, by);
    return pod_routers_.contains(address) || lies_within(pods_, at) || lies_within(services_, at);
  };
  return std::ranges::none_of(addresses_of(n), matters)
         && std::ranges::all_of(legs_of(o_, n),
                                [&](const pod_leg& leg) { return follow(leg, by); });
}

void layout::fit_services(const ip_range& services, const std::vector<network>& met) {
  std::vector<ip_range> spared;
  std::vector<ip_range> ceded;
  for (const auto& n : met) {
    auto within = services.holds(n.range);
    spared.push_back(within ? n.range : services);
    if (within && n.range != services && !n.may_hold_services)
      ceded.push_back(n.range);
  }
  std::ranges::move(merged(spared), std::back_inserter(out.spared));
  std::ranges::move(merged(ceded), std::back_inserter(out.ceded));
  // The kernel wants a route before the rules see a packet, and an address to send from.
  const auto link = links_.find(services.family);
  const auto device = link != links_.end()                ? link->second
                      : out.plan.self && !out.plan.yields ? o_.bridge
                                                          : "";
  if (!device.empty() && std::ranges::none_of(routes_, [&](const auto& r) {
        return r.second.main && r.first.holds(services);
      }))
    out.plan.routes.push_back({services.cidr(), {}, device});
  if (!met.empty())
    out.findings.push_back(
      {severity::degraded, "ServiceRangeCollision",
       "the Service range " + services.cidr() + " overlaps " + described(met)
         + ": where a Service has a machine's address, only one of them is reached",
       "move that network, or found the cluster again with another serviceClusterIPRange"});
}

void layout::fit_pods(const node_networks& nodes) {
  if (among_pods_.empty())
    return;
  std::vector<std::string> lost;
  std::string own;
  for (const auto& [name, n] : nodes)
    for (const auto& subnet : subnets_of(o_, n)) {
      if (!takes(subnet))
        continue;
      if (name == o_.node)
        own = subnet;
      else if (lost.size() <= most_named && std::ranges::count(lost, subnet) == 0)
        lost.push_back(subnet);
    }
  out.plan.waits = out.plan.yields = !own.empty();
  auto so = out.plan.yields ? ": this node's pods, in " + own + ", are cut off"
            : lost.empty()  ? std::string{": an address in both is a pod's or a machine's"}
                            : ": this node does not reach the pods in " + first_of(lost);
  out.findings.push_back(
    {out.plan.yields ? severity::unfit : severity::degraded, "PodRangeCollision",
     "the pod range " + joined(pod_ranges(o_), " or ") + " overlaps " + described(among_pods_) + so,
     "remove or move that network, or found the cluster again with another clusterCIDR"});
}

} // namespace troupe::netd

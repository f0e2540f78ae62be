#include "netd/upkeep/fit.hpp"

#include "netd/model/ranges.hpp"

#include <algorithm>
#include <set>

namespace troupe::netd {
namespace {

using checkup::severity;

constexpr int widest_network = 8; // wider routes are defaults, as a VPN's 0.0.0.0/1 is
constexpr std::size_t most_named = 4;

struct network {
  ipv4_range range;
  std::string text; // for people
  bool is_name_server = false;
};

std::string first_of(std::vector<std::string> all) {
  if (all.size() > most_named) {
    all.resize(most_named);
    all.emplace_back("more");
  }
  return joined(all);
}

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

ipv4_range range_of(const std::string& text) {
  return ipv4_range::parse(text).value_or(ipv4_range{});
}

class fitting {
public:
  fitting(const podnet_options& o, podnet_plan wanted, const machine_networks& machine)
      : o_(o), machine_(machine), pods_(ipv4_range::parse(o.cluster_cidr)) {
    out.plan = std::move(wanted);
    for (const auto& r : machine.routes)
      if (auto to = ipv4_range::parse(r.destination);
          to && r.device != o.bridge && (!r.own || to->bits < widest_network))
        routes_.emplace_back(*to, &r);
    std::ranges::stable_sort(routes_, std::greater{}, [](const auto& r) { return r.first.bits; });
    find_uplink();
    sort_peers();
    list_networks();
  }

  void fit_services() {
    auto services = ipv4_range::parse(o_.service_cidr);
    if (!services)
      return;
    auto met = meeting(*services);
    std::vector<ipv4_range> spared;
    std::vector<ipv4_range> ceded;
    for (const auto& n : met) {
      auto within = services->holds(n.range);
      spared.push_back(within ? n.range : *services);
      if (within && n.range != *services && !n.is_name_server) // which may be a Service
        ceded.push_back(n.range);
    }
    out.spared = merged(spared);
    out.ceded = merged(ceded);
    // The kernel wants a route before the rules see a packet.
    if (!out.uplink.empty() && std::ranges::none_of(routes_, [&](const auto& r) {
          return r.second->main && r.first.holds(*services);
        }))
      out.plan.routes.push_back({o_.service_cidr, {}, out.uplink});
    if (!met.empty())
      out.findings.push_back(
        {severity::degraded, "ServiceRangeCollision",
         "the Service range " + o_.service_cidr + " overlaps " + described(met)
           + ": where a Service has a machine's address, only one of them is reached",
         "move that network, or found the cluster again with another serviceClusterIPRange"});
  }

  void fit_pods() {
    if (!pods_)
      return;
    const auto met = meeting(*pods_);
    auto takes = [&](const std::string& subnet) {
      return std::ranges::any_of(met, [&, range = range_of(subnet)](const network& n) {
        return pods_->holds(n.range) && overlap(n.range, range);
      });
    };
    std::vector<std::string> lost;
    std::erase_if(out.plan.routes, [&](const host::route& r) {
      if (takes(r.destination))
        lost.push_back(r.destination);
      return takes(r.destination) || !neighbours_.contains(r.via);
    });
    out.plan.yields = out.plan.self && takes(out.plan.self->pod_cidr);
    out.plan.waits = out.plan.yields;
    if (met.empty())
      return;
    auto so = out.plan.yields
                ? ": this node's pods, in " + out.plan.self->pod_cidr + ", are cut off"
              : lost.empty() ? std::string{": an address in both is a pod's or a machine's"}
                             : ": this node does not reach the pods in " + first_of(lost);
    out.findings.push_back(
      {out.plan.yields ? severity::unfit : severity::degraded, "PodRangeCollision",
       "the pod range " + o_.cluster_cidr + " overlaps " + described(met) + so,
       "remove or move that network, or found the cluster again with another clusterCIDR"});
  }

  void judge_reach() {
    if (!out.plan.self || out.uplink.empty())
      return;
    const seniority own{out.plan.self->created, o_.node};
    group ours{{machine_.address}, own};
    groups cut_off;
    groups suspected; // those, and what further probes may add to them
    std::vector<std::string> silent;
    for (const auto& [name, n] : out.plan.nodes) {
      const seniority its{n.created, name};
      if (name == o_.node || !n.lives)
        continue;
      if (n.address == machine_.address && its < own)
        return unfit("AddressTaken", "the Node " + name + " has the address " + n.address + " too",
                     "set nodeIP to an address that only this machine has, and restart the node");
      auto is = n.ready ? machine_.probed.of(n.address) : reach::unknown;
      if (!neighbours_.contains(n.address))
        out.far.push_back(n);
      if (neighbours_.contains(n.address) || routed_.contains(n.address))
        is = reach::answers;
      if (is == reach::answers)
        ours.add(n.address, its);
      if (is == reach::silent)
        silent.push_back(name + " (" + n.address + ')');
      if (is == reach::answers || is == reach::unknown || !n.shows_gateway)
        continue;
      const auto segment = range_of(n.address + '/' + std::to_string(range_of(out.segment).bits));
      suspected[segment.base].add(n.address, its);
      if (is == reach::silent)
        cut_off[segment.base].add(n.address, its);
    }
    auto outranked_by = [&](const groups& some) {
      return std::ranges::any_of(some, [&](const auto& g) { return g.second.outranks(ours); });
    };
    out.plan.waits = out.plan.waits || outranked_by(suspected);
    if (silent.empty())
      return;
    const bool lost = outranked_by(cut_off);
    out.findings.push_back(
      {lost ? severity::unfit : severity::degraded, lost ? "PodsUnreachable" : "NodesUnreachable",
       "the pod subnets of " + first_of(silent) + " do not answer this node's; they are outside "
         + out.segment + " on " + out.uplink,
       "give the routers a route to each Node's podCIDR, or put all nodes on one network"});
  }

  fitted out;

private:
  using seniority = std::pair<instant, std::string>;
  struct group {
    std::set<std::string> addresses;
    seniority eldest;
    void add(const std::string& address, const seniority& its) {
      eldest = addresses.empty() ? its : std::min(eldest, its);
      addresses.insert(address);
    }
    bool outranks(const group& other) const {
      return addresses.size() != other.addresses.size() ? addresses.size() > other.addresses.size()
                                                        : eldest < other.eldest;
    }
  };
  using groups = std::map<std::uint32_t, group>; // by their network, were it as large as ours

  void unfit(const char* reason, std::string found, const char* fix) {
    out.plan.waits = true;
    out.findings.push_back({severity::unfit, reason, std::move(found), fix});
  }

  /// The narrowest route there that is so; null: none.
  template <class F> const host::listed_route* route_to(const std::string& address, F is) const {
    auto found = std::ranges::find_if(routes_, [&, one = range_of(address)](const auto& r) {
      return r.first.holds(one) && is(*r.second);
    });
    return found == routes_.end() ? nullptr : found->second;
  }

  static bool is_direct(const host::listed_route& r) { return !r.local && r.via.empty(); }

  void find_uplink() {
    const auto* own = route_to(machine_.address, [](const auto& r) { return r.local; });
    if (own == nullptr)
      return;
    out.uplink = own->device;
    const auto* link = route_to(machine_.address, is_direct);
    out.segment =
      link != nullptr && link->device == out.uplink ? link->destination : machine_.address;
  }

  /// A peer on another of the machine's links has no way back to the node's address.
  void sort_peers() {
    const auto& link = o_.device.empty() ? out.uplink : o_.device;
    auto on_link = [&](const auto& r) {
      return is_direct(r) && (link.empty() || r.device == link);
    };
    auto is_far = [](const auto& r) { return !r.local; };
    for (const auto& [name, n] : out.plan.nodes) {
      if (n.address == machine_.address || route_to(n.address, on_link) != nullptr) {
        neighbours_.insert(n.address);
        continue;
      }
      // An operator may have taught the routers, and sent the pods there the way of their node.
      const auto* to_node = route_to(n.address, is_far);
      const auto* to_pods = route_to(n.pod_cidr, is_far);
      if (to_node != nullptr && to_pods != nullptr && !to_pods->via.empty()
          && to_pods->via == to_node->via
          && (to_pods->destination == n.pod_cidr || to_pods->destination == o_.cluster_cidr)) {
        routed_.insert(n.address);
        for_pods_.insert(to_pods);
      }
    }
  }

  void list_networks() {
    auto add_machine = [&](const std::string& what, const std::string& address,
                           bool names = false) {
      if (auto one = ipv4_range::parse(address))
        networks_.push_back({*one, what + address, names});
    };
    for (const auto& [range, r] : routes_) {
      auto to_pods =
        for_pods_.contains(r) || (neighbours_.contains(r->via) && pods_ && pods_->holds(range));
      if (range.bits >= widest_network && !to_pods)
        networks_.push_back({range, r->destination + " on " + r->device});
      add_machine("the router ", r->via);
    }
    for (const auto& one : machine_.name_servers)
      add_machine("the name server ", one, true);
    for (const auto& one : machine_.masters)
      add_machine("the master at ", one);
    for (const auto& one : neighbours_)
      add_machine("the node at ", one);
  }

  std::vector<network> meeting(const ipv4_range& range) const {
    std::vector<network> met;
    std::ranges::copy_if(networks_, std::back_inserter(met),
                         [&](const network& n) { return overlap(n.range, range); });
    return met;
  }

  const podnet_options& o_;
  const machine_networks& machine_;
  std::optional<ipv4_range> pods_;
  std::vector<std::pair<ipv4_range, const host::listed_route*>> routes_; // the narrowest first
  std::set<std::string> neighbours_;             // addresses of nodes on the link, with its own
  std::set<std::string> routed_;                 // of others, whose pods the operator routes
  std::set<const host::listed_route*> for_pods_; // those routes
  std::vector<network> networks_;
};

} // namespace

fitted fit(const podnet_options& o, podnet_plan wanted, const machine_networks& machine) {
  fitting work{o, std::move(wanted), machine};
  work.fit_pods();
  work.judge_reach();
  work.fit_services();
  return std::move(work.out);
}

} // namespace troupe::netd

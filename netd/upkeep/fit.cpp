#include "netd/upkeep/fit.hpp"

#include "config/base/effort.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd {
namespace {

void file_name(auto& index, const std::string& under, const std::string& name, int by) {
  auto& names = index[under];
  if (by > 0)
    names.insert(name);
  else
    names.erase(name);
  if (names.empty())
    index.erase(under);
}

constexpr std::size_t most_probed_near = 4;

template <class F> std::string first_named(const std::set<std::string>& names, F detail) {
  std::vector<std::string> out;
  for (auto at = names.begin(); at != names.end() && out.size() <= most_named; ++at)
    out.push_back(*at + detail(*at));
  return first_of(out);
}

} // namespace

pod_path fitting::path_of(const std::string& name) const {
  return path_to(o_, *layout_, name, nodes_.at(name), routed_.contains(name));
}

/// A released node that serves pods is reached through the routers, and stays so when it is
/// upgraded. A pair that was told to use another mode starts afresh.
void fitting::note_way(const std::string& name, const node_network& n) {
  if (n.released && n.ready && !layout_->is_neighbour(n.address))
    routed_.insert(name);
  if (const auto& self = layout_->out.plan.self;
      self && self->offers && n.offers && !n.released
      && agree(*self->offers, *n.offers).by != pod_mode::vxlan)
    routed_.erase(name);
}

void fitting::count(const std::string& name, int by) {
  effort::visited();
  const auto& n = nodes_.at(name);
  if (!layout_ || name == o_.node)
    return;
  if (by > 0)
    note_way(name, n);
  const auto path = path_of(name);
  auto file_if = [&](bool is, std::set<std::string>& names) {
    if (is && by > 0)
      names.insert(name);
    else
      names.erase(name);
  };
  for (const auto mode : carried_modes) {
    file_if(n.offers && !n.released && n.offers->mode == mode, having_[mode]);
    file_if(mode == pod_mode::bgp ? path.agreed.by == mode
                                  : path.tunnels && path.agreed.overlay == mode,
            reached_[mode]);
  }
  if (!standing_ || !n.lives)
    return;
  file_if(path.stranded, stranded_);
  const bool far = path.far && n.address != machine_.address;
  auto is = n.ready ? probed_.of(n.address) : reach::unknown;
  const pod_leg primary{n.pod_cidr, address_of(n, family_of(n.pod_cidr))};
  if (!far || (!path.tunnels && layout_->route_for_pods(primary) != nullptr))
    is = reach::answers;
  standing_->count(name, n, is, by, is == reach::silent ? fix_for(o_, path) : "");
  if (far) // also one that is not Ready: it may be waiting for this end to choose another way
    file_name(targets_, n.address, name, by);
  const bool near = path.on_link && n.address != machine_.address && n.offers && !n.released;
  if (near)
    file_name(near_targets_, n.address, name, by);
  file_if(near && n.ready && probed_near_.of(n.address) == reach::silent, near_silent_);
  file_if(!path.differs.empty(), differing_);
}

void fitting::want_probes(const std::string& address) {
  probed_.want(address, targets_.contains(address));
  probed_near_.want(address, near_targets_.contains(address));
}

/// Around a change of what is known of an address.
template <class F> void fitting::recount(const std::string& address, F change) {
  std::set<std::string> names;
  for (const auto* all : {&targets_, &near_targets_})
    if (const auto there = all->find(address); layout_ && there != all->end())
      names.insert(there->second.begin(), there->second.end());
  for (const auto& name : names)
    count(name, -1);
  change(names);
  for (const auto& name : names)
    count(name, 1);
}

bool fitting::put(const std::string& name, const std::optional<node_network>& now) {
  const auto known = nodes_.find(name);
  const auto before = known == nodes_.end() ? std::nullopt : std::optional{known->second};
  if (before == now)
    return false;
  const bool moved = !before || !now || addresses_of(*before) != addresses_of(*now)
                     || before->pod_cidr != now->pod_cidr
                     || before->second_pod_cidr != now->second_pod_cidr;
  const bool offers_other =
    !moved && (before->offers != now->offers || before->released != now->released);
  if (name == o_.node)
    layout_.reset();
  auto follow = [&](const node_network& n, int by) {
    count(name, by);
    if (moved || offers_other || before->lives != now->lives)
      std::ranges::copy(subnets_of(o_, n), std::inserter(touched_, touched_.end()));
    if (!moved)
      return;
    file_name(by_subnet_, n.pod_cidr, name, by);
    if (layout_ && !layout_->follow(n, by))
      layout_.reset();
  };
  if (before) {
    follow(*before, -1);
    nodes_.erase(known);
  }
  if (!now || (before && before->address != now->address))
    routed_.erase(name);
  if (!moved && (offers_other || (now->ready && !before->ready))) // earlier probes say nothing now
    recount(now->address, [&](const auto&) {
      probed_.want(now->address, false);
      probed_near_.want(now->address, false);
    });
  if (now)
    follow(nodes_[name] = *now, 1);
  return moved || offers_other;
}

bool fitting::put(const node_changes& changes) {
  bool moved = false;
  if (changes.whole) {
    layout_.reset();
    for (auto at = nodes_.begin(); at != nodes_.end();)
      if (const auto name = (at++)->first; !changes.nodes.contains(name))
        moved |= put(name, std::nullopt);
  }
  std::set<std::string> addresses;
  for (const auto& [name, now] : changes.nodes) {
    if (const auto known = nodes_.find(name); known != nodes_.end())
      addresses.insert(known->second.address);
    if (now)
      addresses.insert(now->address);
    moved |= put(name, now);
  }
  if (layout_)
    for (const auto& address : addresses)
      want_probes(address);
  return moved;
}

void fitting::set_machine(machine_networks machine) {
  machine_ = std::move(machine);
  layout_.reset();
}

void fitting::lay_out() {
  if (layout_)
    return;
  const auto& here = layout_.emplace(o_, nodes_, machine_).out;
  whole_ = true;
  having_.clear();
  reached_.clear();
  stranded_.clear();
  standing_.reset();
  targets_.clear();
  near_targets_.clear();
  near_silent_.clear();
  differing_.clear();
  if (here.plan.yields) // it has no gateway address to probe from
    probed_ = probed_near_ = {};
  if (here.plan.self && !here.uplink.empty())
    standing_.emplace(o_.node, machine_.address, here);
  for (const auto& [name, n] : nodes_)
    count(name, 1);
  for (const auto* known : {&probed_, &probed_near_})
    for (const auto& address : known->nodes())
      want_probes(address);
  for (const auto* all : {&targets_, &near_targets_})
    for (const auto& [address, names] : *all)
      want_probes(address);
}

std::vector<node_network> fitting::to_probe() {
  lay_out();
  std::vector<node_network> out;
  if (layout_->out.plan.yields)
    return out;
  for (const auto& address : probed_.next())
    out.push_back(nodes_.at(*targets_.at(address).begin()));
  auto near = probed_near_.next();
  near.resize(std::min(near.size(), most_probed_near));
  for (const auto& address : near)
    if (!targets_.contains(address))
      out.push_back(nodes_.at(*near_targets_.at(address).begin()));
  return out;
}

std::string fitting::way_around(const node_network& n) {
  lay_out();
  const auto is = probed_.of(n.address);
  const auto names = targets_.find(n.address);
  const auto* way = layout_->way_to(address_of(n, family_of(n.pod_cidr)));
  return (is == reach::doubted || is == reach::silent) && way != nullptr && names != targets_.end()
             && path_of(*names->second.begin()).has_choice
           ? way->device
           : "";
}

void fitting::note_probe(const std::string& address, bool node_answers, bool gateway_answers,
                         std::optional<bool> around) {
  lay_out();
  if (near_targets_.contains(address))
    recount(address,
            [&](const auto&) { probed_near_.note(address, node_answers, gateway_answers); });
  if (!targets_.contains(address))
    return;
  recount(address, [&](const std::set<std::string>& names) {
    const bool was_silent = probed_.of(address) == reach::silent;
    probed_.note(address, node_answers, gateway_answers);
    if (!around || probed_.of(address) != reach::silent)
      return;
    for (const auto& name : names) {
      if (*around == routed_.contains(name) || !path_of(name).has_choice)
        continue;
      if (*around)
        routed_.insert(name);
      else
        routed_.erase(name);
      std::ranges::copy(subnets_of(o_, nodes_.at(name)), std::inserter(touched_, touched_.end()));
      if (!was_silent)
        probed_.doubt(address);
    }
  });
}

void fitting::inherit_routed(const std::set<std::string>& names) {
  lay_out();
  for (const auto& [name, n] : nodes_)
    if (name != o_.node && names.contains(name) && !layout_->is_neighbour(n.address))
      routed_.insert(name);
  layout_.reset();
}

bool fitting::sends_by(pod_mode mode) {
  lay_out();
  return !reached_[mode].empty();
}

bool fitting::needs(pod_mode mode, const std::set<std::string>& learned) {
  lay_out();
  auto is_learned = [&](const auto& subnet) { return learned.contains(subnet); };
  return !having_[mode].empty() || std::ranges::any_of(reached_[mode], [&](const auto& name) {
    return mode == pod_mode::bgp
           || !std::ranges::all_of(subnets_of(o_, nodes_.at(name)), is_learned);
  });
}

fitted fitting::now() {
  lay_out();
  auto out = layout_->out;
  out.plan.routes.clear();
  out.probed = targets_.size() + near_targets_.size();
  for (const auto mode : carried_modes)
    if (out.plan.self && sends_by(mode))
      out.plan.overhead =
        std::max(out.plan.overhead, overhead_of(mode, addresses_of(*out.plan.self)));
  if (standing_)
    standing_->judge(out);
  judge_pairs(out);
  return out;
}

/// None of these makes a node unfit: both ends see the same, and neither is the one at fault.
void fitting::judge_pairs(fitted& out) const {
  auto with_difference = [&](const auto& name) { return " (" + path_of(name).differs + ')'; };
  auto with_address = [&](const auto& name) { return " (" + nodes_.at(name).address + ')'; };
  if (!differing_.empty())
    out.findings.push_back({checkup::severity::degraded, "OverlayDiffers",
                            "this node shares no overlay with "
                              + first_named(differing_, with_difference)
                              + ", so their pods' packets take plain routes",
                            "give all nodes the same value, and restart those that change"});
  if (!near_silent_.empty())
    out.findings.push_back({checkup::severity::degraded, "NodesUnreachable",
                            "the pod subnets of " + first_named(near_silent_, with_address)
                              + " do not answer this node's, though the nodes do, on one link",
                            "if the link drops packets with pods' addresses, as many clouds do, "
                            "set directRouting: false "
                            "on all nodes, with podNetwork vxlan or udp"});
  if (!stranded_.empty())
    out.findings.push_back(
      {checkup::severity::degraded, "PodFamilyUnreachable",
       "the pods of " + first_named(stranded_, [](const auto&) { return ""; })
         + " are not reached in one IP family: one of the two nodes has no address of it, and they "
           "share no overlay",
       "give both nodes an address of each family (secondaryNodeIP), or use podNetwork vxlan"});
}

/// Of nodes with one primary subnet the first has it.
void fitting::plan_subnet(const std::string& subnet, podnet_plan& to) const {
  if (const auto names = by_subnet_.find(subnet); names != by_subnet_.end())
    for (const auto& name : names->second)
      if (route_to_pods(o_, layout_->out.plan.self, name, nodes_.at(name))) {
        auto path = path_of(name);
        std::ranges::move(path.routes, std::back_inserter(to.routes));
        if (path.carried)
          to.peers[subnet] = std::move(path.carried);
        return;
      }
}

podnet_plan fitting::take_plan() {
  auto out = now().plan;
  auto touched = std::exchange(touched_, {});
  out.whole = std::exchange(whole_, false);
  if (out.whole) {
    for (const auto& [subnet, names] : by_subnet_)
      plan_subnet(subnet, out);
    std::ranges::copy(layout_->out.plan.routes, std::back_inserter(out.routes));
    return out;
  }
  for (const auto& subnet : touched) {
    out.peers[subnet] = std::nullopt;
    plan_subnet(subnet, out);
    if (const auto names = by_subnet_.find(subnet); names != by_subnet_.end())
      for (const auto& name : names->second) // one of them may have lost both of its subnets
        if (const auto& second = nodes_.at(name).second_pod_cidr; is_pod_subnet(o_, second))
          touched.insert(second);
  }
  for (const auto& r : out.routes)
    touched.erase(r.destination);
  out.gone.assign(touched.begin(), touched.end());
  return out;
}

fitted fit(const podnet_options& o, const node_networks& nodes, machine_networks machine,
           reaches probed) {
  fitting work{o, std::move(probed)};
  work.put({.nodes = {nodes.begin(), nodes.end()}, .whole = true});
  work.set_machine(std::move(machine));
  auto out = work.now();
  out.plan = work.take_plan();
  return out;
}

} // namespace troupe::netd

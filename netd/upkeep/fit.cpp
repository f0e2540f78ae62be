#include "netd/upkeep/fit.hpp"

#include "config/base/effort.hpp"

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

} // namespace

void fitting::count(const std::string& name, int by) {
  effort::visited();
  const auto& n = nodes_.at(name);
  if (!layout_ || !standing_ || name == o_.node || !n.lives)
    return;
  const bool near = layout_->is_neighbour(n.address);
  auto is = n.ready ? probed_.of(n.address) : reach::unknown;
  if (near || layout_->route_for_pods(n) != nullptr)
    is = reach::answers;
  standing_->count(name, n, is, by);
  far_ += near ? 0 : by;
  if (!near && n.ready)
    file_name(targets_, n.address, name, by);
}

bool fitting::put(const std::string& name, const std::optional<node_network>& now) {
  const auto known = nodes_.find(name);
  const auto before = known == nodes_.end() ? std::nullopt : std::optional{known->second};
  if (before == now)
    return false;
  const bool moved =
    !before || !now || before->address != now->address || before->pod_cidr != now->pod_cidr;
  if (name == o_.node || all_routes_)
    layout_.reset();
  auto follow = [&](const node_network& n, int by) {
    count(name, by);
    if (!moved)
      return;
    file_name(by_subnet_, n.pod_cidr, name, by);
    touched_.insert(n.pod_cidr);
    if (layout_ && !layout_->follow(n, by))
      layout_.reset();
  };
  if (before) {
    follow(*before, -1);
    nodes_.erase(known);
  }
  if (now)
    follow(nodes_[name] = *now, 1);
  return moved;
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
      probed_.want(address, targets_.contains(address));
  return moved;
}

void fitting::set_machine(machine_networks machine) {
  machine_ = std::move(machine);
  layout_.reset();
}

void fitting::lay_out() {
  if (layout_)
    return;
  auto& here = layout_.emplace(o_, nodes_, machine_).out;
  all_routes_ = std::exchange(here.plan.routes, {});
  touched_.clear();
  standing_.reset();
  targets_.clear();
  far_ = 0;
  if (here.plan.yields) // it has no gateway address to probe from
    probed_ = {};
  if (here.plan.self && !here.uplink.empty())
    standing_.emplace(o_.node, machine_.address, here);
  for (const auto& [name, n] : nodes_)
    count(name, 1);
  for (const auto& address : probed_.nodes())
    probed_.want(address, targets_.contains(address));
  for (const auto& [address, names] : targets_)
    probed_.want(address, true);
}

std::vector<node_network> fitting::to_probe() {
  lay_out();
  std::vector<node_network> out;
  if (!layout_->out.plan.yields)
    for (const auto& address : probed_.next())
      out.push_back(nodes_.at(*targets_.at(address).begin()));
  return out;
}

void fitting::note_probe(const std::string& address, bool node_answers, bool gateway_answers) {
  lay_out();
  const auto there = targets_.find(address);
  if (there == targets_.end())
    return;
  const auto names = there->second; // counting changes the original
  for (const auto& name : names)
    count(name, -1);
  probed_.note(address, node_answers, gateway_answers);
  for (const auto& name : names)
    count(name, 1);
}

fitted fitting::now() {
  lay_out();
  auto out = layout_->out;
  out.far = static_cast<std::size_t>(far_);
  if (standing_)
    standing_->judge(out);
  return out;
}

std::optional<host::route> fitting::route_for(const std::string& subnet) const {
  if (const auto names = by_subnet_.find(subnet); names != by_subnet_.end())
    for (const auto& name : names->second)
      if (auto route = route_to_pods(o_, layout_->out.plan.self, name, nodes_.at(name)))
        return layout_->is_neighbour(route->via) ? route : std::nullopt;
  return std::nullopt;
}

podnet_plan fitting::take_plan() {
  auto out = now().plan;
  out.whole = all_routes_.has_value();
  if (out.whole)
    out.routes = *std::exchange(all_routes_, std::nullopt);
  for (const auto& subnet : std::exchange(touched_, {}))
    if (auto route = route_for(subnet))
      out.routes.push_back(std::move(*route));
    else if (is_pod_subnet(o_, subnet))
      out.gone.push_back(subnet);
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

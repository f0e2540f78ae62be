#include "netd/upkeep/standing.hpp"

#include <algorithm>

namespace troupe::netd {

void standing::group::count(const std::string& address, const seniority& its, int by) {
  if ((addresses[address] += by) == 0)
    addresses.erase(address);
  if (by > 0)
    members.insert(its);
  else
    members.erase(its);
}

bool standing::group::outranks(const group& other) const {
  return addresses.size() != other.addresses.size() ? addresses.size() > other.addresses.size()
                                                    : *members.begin() < *other.members.begin();
}

standing::standing(const std::string& name, std::string address, const fitted& here)
    : own_{here.plan.self->created, name}
    , address_(std::move(address))
    , prefix_('/' + std::to_string(range_of(here.segment).bits)) {
  ours_.count(address_, own_, 1);
}

void standing::count(const std::string& name, const node_network& n, reach is, int by) {
  const seniority its{n.created, name};
  if (by < 0) {
    older_here_.erase(name);
    silent_.erase(name);
  } else if (n.address == address_ && its < own_) {
    older_here_.insert(name);
  } else if (is == reach::silent) {
    silent_.emplace(name, n.address);
  }
  if (is == reach::answers)
    ours_.count(n.address, its, by);
  if (is == reach::answers || is == reach::unknown || !n.shows_gateway)
    return;
  auto count_in = [&, segment = range_of(n.address + prefix_).base](groups& all) {
    all[segment].count(n.address, its, by);
    if (all[segment].members.empty())
      all.erase(segment);
  };
  count_in(suspected_);
  if (is == reach::silent)
    count_in(cut_off_);
}

void standing::judge(fitted& out) const {
  using checkup::severity;
  if (!older_here_.empty()) {
    out.plan.waits = true;
    out.findings.push_back(
      {severity::unfit, "AddressTaken",
       "the Node " + *older_here_.begin() + " has the address " + address_ + " too",
       "set nodeIP to an address that only this machine has, and restart the node"});
    return;
  }
  auto outranked_by = [&](const groups& some) {
    return std::ranges::any_of(some, [&](const auto& g) { return g.second.outranks(ours_); });
  };
  out.plan.waits = out.plan.waits || outranked_by(suspected_);
  if (silent_.empty())
    return;
  std::vector<std::string> named;
  for (auto at = silent_.begin(); at != silent_.end() && named.size() <= most_named; ++at)
    named.push_back(at->first + " (" + at->second + ')');
  const bool lost = outranked_by(cut_off_);
  out.findings.push_back(
    {lost ? severity::unfit : severity::degraded, lost ? "PodsUnreachable" : "NodesUnreachable",
     "the pod subnets of " + first_of(named) + " do not answer this node's; they are outside "
       + out.segment + " on " + out.uplink,
     "give the routers a route to each Node's podCIDR, or put all nodes on one network"});
}

} // namespace troupe::netd

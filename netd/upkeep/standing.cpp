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
    , segment_(range_of(here.segment)) {
  ours_.count(address_, own_, 1);
}

/// Nodes of this segment that need an overlay may all be cut off from each other: each is a group.
ip_range standing::segment_of(const std::string& address) const {
  const auto one = range_of(address);
  return segment_.holds(one) ? one : range_of(address + '/' + std::to_string(segment_.bits));
}

void standing::count(const std::string& name, const node_network& n, reach is, int by,
                     std::string fix) {
  const seniority its{n.created, name};
  if (by < 0) {
    older_here_.erase(name);
    silent_.erase(name);
  } else if (n.address == address_ && its < own_) {
    older_here_.insert(name);
  } else if (is == reach::silent) {
    silent_[name] = {n.address, std::move(fix)};
  }
  auto count_in = [&, segment = segment_of(n.address)](groups& all) {
    all[segment].count(n.address, its, by);
    if (all[segment].members.empty())
      all.erase(segment);
  };
  if (is == reach::answers) {
    ours_.count(n.address, its, by);
    ours_far_ += segment_.holds(range_of(n.address)) ? 0 : by;
  }
  if (is == reach::answers || is == reach::unknown || !n.shows_gateway)
    return;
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
  auto outranks = [&](const auto& g) { return g.second.outranks(ours_); };
  const bool lost = std::ranges::any_of(cut_off_, outranks);
  const bool far_answers = ours_far_ != 0;
  out.plan.waits =
    out.plan.waits || lost || (!far_answers && std::ranges::any_of(suspected_, outranks));
  if (silent_.empty())
    return;
  std::vector<std::string> named;
  for (auto at = silent_.begin(); at != silent_.end() && named.size() <= most_named; ++at)
    named.push_back(at->first + " (" + at->second.first + ')');
  out.findings.push_back(
    {lost ? severity::unfit : severity::degraded, lost ? "PodsUnreachable" : "NodesUnreachable",
     "the pod subnets of " + first_of(named) + " do not answer this node's; it is in " + out.segment
       + " on " + out.uplink,
     silent_.begin()->second.second});
}

} // namespace troupe::netd

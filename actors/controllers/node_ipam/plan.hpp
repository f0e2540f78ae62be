// Gives every node a subnet of each pod range. (Kubernetes: node IPAM controller)
#pragma once

#include "actors/controllers/action.hpp"
#include "config/api/views/node.hpp"
#include "config/base/ip_range.hpp"

#include <array>
#include <map>
#include <string>
#include <vector>

namespace troupe::node_ipam {

/// The subnets that nodes have, as runs of addresses: a free one is found without trying each.
class subnets {
public:
  /// A node has taken it, or given it back. What is no subnet is ignored.
  void note(const std::string& cidr, bool taken);
  /// The first free part of `all` with that prefix length. Nothing: there is none.
  [[nodiscard]] std::optional<ip_range> first_free(const ip_range& all, int mask) const;

private:
  /// By family: how the number of subnets that cover an address differs from that of the address
  /// before it. Subnets that touch cancel out, so there are two entries for each run.
  std::array<std::map<__uint128_t, std::int64_t>, 2> steps_;
};

struct pod_range {
  std::string cidr;
  int node_mask = 24; // bits
};

struct observed {
  std::vector<views::node> nodes; // at least those that wait for a subnet
  std::vector<pod_range> ranges{{"10.244.0.0/16", 24}}; // one or two, the primary first
  subnets taken{};                                      // besides those of `nodes`
};

/// Whether a node with these podCIDRs lacks one. One whose first is of another family than the
/// primary range is somebody else's business.
bool waits(const std::string& first, const std::string& second,
           const std::vector<pod_range>& ranges);

/// One patch for each node that waits, with the lowest subnets that are free. A node for which none
/// is left gets an Event. All nodes are one key: two plans never choose the same subnet.
[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::node_ipam

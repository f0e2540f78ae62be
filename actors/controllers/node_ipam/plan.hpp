// Gives every node a subnet of the pods' range. (Kubernetes: node IPAM controller)
#pragma once

#include "actors/controllers/action.hpp"
#include "config/api/views/node.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe::node_ipam {

/// The subnets that nodes have, as runs of addresses: a free one is found without trying each.
class subnets {
public:
  /// A node has taken it, or given it back. What is no IPv4 subnet is ignored.
  void note(const std::string& cidr, bool taken);
  /// The first of the addresses `from`, `from + size`, ... (in host byte order) where `size` free
  /// ones begin. It may lie beyond 2^32.
  [[nodiscard]] std::uint64_t first_free(std::uint64_t from, std::uint64_t size) const;

private:
  /// How the number of subnets that cover an address differs from that of the address before it.
  /// Subnets that touch cancel out, so there are two entries for each run.
  std::map<std::uint64_t, std::int64_t> steps_;
};

struct observed {
  std::vector<views::node> nodes; // at least those that wait for a subnet
  std::string cluster_cidr = "10.244.0.0/16"; // IPv4
  std::uint8_t node_mask = 24;
  subnets taken{}; // besides those of `nodes`
};

/// One patch for each node without a subnet, with the lowest ones that are free. A node for which
/// none is left gets an Event. All nodes are one key: two plans never choose the same subnet.
[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::node_ipam

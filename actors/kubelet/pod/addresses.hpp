// A pod's addresses and its node's, in the order in which the API and the containers get them.
#pragma once

#include "config/base/ip_range.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace troupe::kubelet {

/// hostIPs. Either may be empty.
inline std::vector<std::string> host_addresses(const std::string& first,
                                               const std::string& second) {
  std::vector<std::string> out{first, second};
  std::erase(out, "");
  return out;
}

/// podIPs: one of each family of a sandbox's, that of the node's address first. Runtimes put IPv4
/// first.
inline std::vector<std::string> pod_addresses(const std::vector<std::string>& of_sandbox,
                                              const std::string& node_address) {
  std::vector<std::string> out;
  for (const auto& one : of_sandbox)
    if (out.empty() || (out.size() == 1 && family_of(one) != family_of(out.front())))
      out.push_back(one);
  if (out.size() == 2 && family_of(out.back()) == family_of(node_address))
    std::ranges::reverse(out);
  return out;
}

} // namespace troupe::kubelet

// A way for pods' packets between nodes that is a program of its own: BGP, or the UDP overlay.
#pragma once

#include "config/base/finding.hpp"
#include "config/base/result.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe::netd {

/// A node as a carrier sees it. All texts are canonical addresses and networks.
struct carried_node {
  std::vector<std::string> addresses; // at most one of each IP family, the primary first
  std::vector<std::string> pod_cidrs; // likewise
  bool operator==(const carried_node&) const = default;
};

/// Calls may block briefly; one at a time, on any thread. What it has made outlives it.
class carrier {
public:
  carrier() = default;
  carrier(const carrier&) = delete;
  carrier& operator=(const carrier&) = delete;
  virtual ~carrier() = default;

  /// Leads the packets for the pods of `others` (by name), and takes packets from them alone.
  /// Changes only what differs, so it may be repeated to repair.
  virtual result<void> apply(const carried_node& self,
                             const std::map<std::string, carried_node>& others) = 0;
  /// What does not work now, such as a session that is down.
  virtual checkup::findings look() = 0;
  /// Removes its processes, links, routes and files, whoever made them. None is no failure.
  virtual result<void> remove() = 0;
};

} // namespace troupe::netd

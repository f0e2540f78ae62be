// A way for pods' packets between nodes that is a program of its own: BGP (bgp/speaker.hpp), or the
// UDP overlay (udp/overlay.hpp).
#pragma once

#include "config/base/finding.hpp"
#include "config/base/result.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::netd {

/// A node as a carrier sees it. A text that is no address, or no subnet within the cluster's pod
/// ranges, is passed over. The caller leaves out subnets that overlap a network of the machine.
struct carried_node {
  std::vector<std::string> addresses; // at most one of each IP family, the primary first
  std::vector<std::string> pod_cidrs; // likewise
  bool lives = true;                  // false: it is no finding that it does not answer
  bool operator==(const carried_node&) const = default;
};

struct carried_changes {
  carried_node self{};           // in every call
  std::uint32_t link_mtu = 1500; // bytes, of the interface to the other nodes; in every call
  /// The other nodes that use this carrier, by name. Nothing: that one no longer does.
  std::map<std::string, std::optional<carried_node>> nodes{};
  bool whole = false; // nodes that are not named do not use it
};

/// Calls may come from any thread, and block only for a few system calls, except `remove`. What it
/// has made outlives it. It acts in the network namespace of the thread that made it, which must be
/// that of its callers too.
class carrier {
public:
  carrier() = default;
  carrier(const carrier&) = delete;
  carrier& operator=(const carrier&) = delete;
  virtual ~carrier() = default;

  /// Leads packets to the pods of these nodes too, and takes packets or routes from them. Nothing
  /// is done before the first whole change. Changes are noted even if the call fails, and may be
  /// repeated. A call costs what it changes.
  virtual result<void> apply(const carried_changes& changes) = 0;
  /// Repairs what others have changed. Returns that, and all that does not work now.
  virtual checkup::findings look() = 0;
  /// Removes its processes, links, rules, routes and files, whoever made them; none is no failure.
  /// The next whole change makes them again.
  virtual result<void> remove() = 0;
};

} // namespace troupe::netd

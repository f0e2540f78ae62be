// podNetwork bgp: a BIRD of this node's own announces its pod subnets and learns the others'.
//
// Learned routes are in `bgp_table`, so they win over plain routes to the same subnets from the
// moment that they are there, and plain routes may be made before `remove`: neither change has a
// gap. A node on another link gets the route that a router announces for it; without one, its
// packets follow the main table. Nothing is added to a packet, so pods have the link's MTU.
#pragma once

#include "netd/podnet/bgp/options.hpp"
#include "netd/podnet/carrier.hpp"

#include <memory>
#include <set>

namespace troupe::netd {

/// `apply` only notes the changes: a thread of the speaker tells BIRD, and keeps it running. What
/// fails there is a finding of `look`. BIRD goes on when the speaker is destroyed.
class bgp_speaker : public carrier {
public:
  /// The pod subnets that have a route in `bgp_table` now. Takes time by their number.
  virtual result<std::set<std::string>> learned() = 0;
};

/// Changes nothing yet. Fails, with the fix, if an option is wrong, the password cannot be read,
/// BIRD 2 is not installed, or another program listens at the port.
result<std::shared_ptr<bgp_speaker>> make_bgp_speaker(bgp_options options);

/// As `carrier::remove`, for a node of any pod network: it needs neither BIRD nor valid options.
result<void> remove_bgp(const std::string& folder);

} // namespace troupe::netd

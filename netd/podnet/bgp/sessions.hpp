// What BIRD says of its sessions, and which of that is a finding. Pure.
#pragma once

#include "netd/podnet/bgp/plan.hpp"

namespace troupe::netd {

struct session_state {
  bool established = false;
  bool disabled = false; // BIRD has given it up, and waits to be told to try again
  std::string error{};   // the last one, in BIRD's words; empty: there was none
  bool operator==(const session_state&) const = default;
};
using session_states = std::map<std::string, session_state>; // by the protocol's name

/// From the answer to `show protocols`, without the codes before its lines.
session_states read_sessions(const std::string& answer);

class session_watch {
public:
  /// `now` counts from any fixed moment. Routers and nodes are reported apart, by the kind of the
  /// error, once they have been down for `patience`.
  checkup::findings judge(const bgp_site& site, const bgp_plan& plan, const session_states& states,
                          duration now, duration patience);

private:
  std::map<std::string, duration> down_since_;
};

} // namespace troupe::netd

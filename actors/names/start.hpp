// The DNS server that a node's settings ask for, and the way to it.
#pragma once

#include "actors/names/follower.hpp"
#include "netd/model/routes.hpp"

namespace troupe::names {

struct started {
  std::shared_ptr<dns::server_apart> server; // null: none, and pods ask whom the machine asks
  /// From `clusterDNS` to the server; and what keeps all but pods away from its own port.
  std::vector<netd::service_route> routes;
  std::string remark; // for the log: what is not as the settings say; empty: nothing
  std::shared_ptr<names::follower> follower{}; // never null
};

/// See dns::server_apart.
std::string meeting_of(const settings::node& with);

/// No server for simulated pods, without service rules, or where it cannot listen. `invalid`: an
/// entry of `upstreamNameservers` or `stubDomains` cannot be used.
result<started> start(const settings::node& with);

} // namespace troupe::names

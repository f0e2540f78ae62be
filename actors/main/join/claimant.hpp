// Keeps a node's claim on its Node (holder.hpp), and keeps the node from the API while it cannot
// be sure of that claim: at its start, and after it has lost all masters.
#pragma once

#include "actors/client/failover.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::join {

struct claimant_dependencies {
  std::string node;
  std::string data_dir;
  kernel::links* links = nullptr; // outlives the actor
  client::api_servers servers;
  /// The Node is another machine's: the process must end, saying this.
  std::function<void(const std::string& why)> lost;
};

struct claimant {
  kernel::child child;
  client::api_servers servers; // those given; none while the claim is in doubt
};
/// Fails when the machine's secret cannot be written.
result<claimant> make_claimant(claimant_dependencies with);

} // namespace troupe::join

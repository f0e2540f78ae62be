// The node's DNS actor: keeps the server's names equal to what the API says of Services and
// EndpointSlices, and refreshes the follower. The server outlives it.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/names/follower.hpp"

namespace troupe::names {

struct names_dependencies {
  client::informer_actor services; // of the whole cluster, both
  client::informer_actor slices;
  std::shared_ptr<dns::server_apart> server;
  std::shared_ptr<names::follower> follower;
  std::shared_ptr<kernel::blocking_pool> files;
};

client::informed_actor spawn_names(const kernel::place& at, names_dependencies with);

} // namespace troupe::names

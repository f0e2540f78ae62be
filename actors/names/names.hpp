// The node's DNS actor: keeps the server's names equal to what the API says of Services and
// EndpointSlices, and its upstream servers to the machine's resolv.conf. The server outlives it.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/kernel/pool.hpp"
#include "netd/dns/server.hpp"

namespace troupe::names {

struct names_dependencies {
  client::informer_actor services; // of the whole cluster, both
  client::informer_actor slices;
  std::shared_ptr<dns::server> server;
  std::string resolv_conf; // the file to follow; empty: the settings name the upstream servers
  std::string own_address; // clusterDNS: passed over where that file names it
  std::shared_ptr<kernel::blocking_pool> files;
};

client::informed_actor spawn_names(const kernel::place& at, names_dependencies with);

} // namespace troupe::names

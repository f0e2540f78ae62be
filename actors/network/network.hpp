// The node's network actor: keeps this node's service rules and pod network equal to what the API
// says of Services, EndpointSlices and Nodes.
//
//   OR_RETURN(auto drivers, network::make_drivers(settings));          // drivers.hpp
//   {"network", restart::always, [=](const place& at) {
//      return network::spawn_network(at, {.services = ..., .slices = ..., .nodes = ...,
//                                         .drivers = drivers, .pool = pool, .node = podnet});
//   }}
//   ...                                       // after the tree and its pool have stopped:
//   network::clean_up(drivers);
//
// It works on differences, one piece of work per driver at a time: what comes meanwhile is added up
// and goes with the next one. It survives its own restart (drivers know what the kernel has) and
// heals what others remove, every `sync`. It keeps the annotation of its Node that tells the others
// which pod networks this node accepts, and tells masters which revision its rules show.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/client/protocol.hpp"
#include "actors/controllers/endpoint_sync/protocol.hpp"
#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "config/base/board.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/proxy/proxy.hpp"

#include <functional>
#include <memory>
#include <string>

namespace troupe::netd {
class udp_overlay;
class upkeep;
struct surroundings;
} // namespace troupe::netd

namespace troupe::network {

struct drivers {
  std::shared_ptr<netd::proxy> proxy;      // null: no service rules
  std::shared_ptr<netd::pod_network> pods; // null: no pod network
  std::shared_ptr<netd::upkeep> upkeep{};  // has their checks; null: there are none
  /// What this Node's annotation `netd::offer_annotation` should be. Empty: it should have none;
  /// nothing: that is not known yet. Null: it is left alone.
  std::shared_ptr<const board<std::optional<std::string>>> announcement{};
  std::shared_ptr<netd::udp_overlay> overlay{}; // for overlay.hpp; null: there is none
};

/// Takes rules, routes and settings back: an orderly stop's last step, or the first after a crash.
result<void> clean_up(const drivers& of);

struct network_dependencies {
  client::informer_actor services; // of the whole cluster, all three
  client::informer_actor slices;   // EndpointSlices
  client::informer_actor nodes;
  network::drivers drivers;
  std::shared_ptr<kernel::blocking_pool> pool; // of one thread, which no slow work shares
  netd::podnet_options node;
  std::shared_ptr<board<std::string>> problem; // gets what fails now; null: nobody asks
  duration retry_first = 50ms;                 // after a failure, then doubled
  duration retry_most = 5s;
  duration sync = 30s;   // the kernel's state is checked so often
  duration within = 30s; // one piece of work; then it counts as failed
  std::vector<netd::service_route> stand_in{}; // this node's own: netd/model/stand_in.hpp
  netd::own_places own{};                      // what is not for every Service
  /// Is told of each Service that is not served as it asks; null: nobody is. Must not block.
  std::function<void(const netd::objection&)> report{};
  client::api_actor server{}; // for the announcement
  api::user as{};
};

/// How is it going?
struct describe {
  using local_only = void;
};
struct described {
  using local_only = void;
  std::uint64_t rule_changes = 0; // pieces of work done
  std::uint64_t pod_changes = 0;
  std::uint64_t healed = 0;  // times that rules were found gone and made anew
  bool pods_ready = false;   // this node's subnet is known and its CNI configuration in place
  std::string rules_failure; // of the last attempt; empty: it succeeded
  std::string pods_failure;
};

using network_actor = caf::typed_actor< //
  proto::tell<client::informed>,        // what has changed
  proto::ask<endpoint_sync::confirm_rules, endpoint_sync::rules_applied>,
  proto::ask<describe, described>>;

network_actor spawn_network(const kernel::place& at, network_dependencies with);

} // namespace troupe::network

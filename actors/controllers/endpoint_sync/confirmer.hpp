// On every master: answers `await_rules`. It finds the revision that a question needs in its own
// EndpointSlices, and asks the nodes that have a link to it. It writes nothing, and asks nothing
// while nobody waits.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/endpoint_sync/protocol.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/place.hpp"

#include <functional>

namespace troupe::endpoint_sync {

/// A node is waited for so long after its link broke, and a new confirmer waits as long for nodes
/// that it does not know yet. Nodes dial again within a second.
inline constexpr duration back_within = 2s;

struct confirmer_settings {
  client::informer_actor services;
  client::informer_actor slices;
  std::function<rules_actor(const kernel::identity& node)> rules_of;
  /// Subscribes the actor to the links. Each incarnation calls it, to hear which are up.
  std::function<void()> follow_links;
  duration limit{}; // endpointSyncLimit
};

using confirmer_actor = sync_actor::extend< //
  proto::tell<client::informed>,            //
  proto::tell<kernel::link_up>,             //
  proto::tell<kernel::link_down>>;

confirmer_actor spawn_confirmer(const kernel::place& at, confirmer_settings with);

/// Registers what crosses links.
void register_types(kernel::message_types& types);

} // namespace troupe::endpoint_sync

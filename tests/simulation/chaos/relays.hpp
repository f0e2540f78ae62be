// Actors that stand between a part of Troupe and what it asks, and get something wrong. Each passes
// on all else as it is.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/scheduler/protocol.hpp"
#include "actors/storage/protocol.hpp"

namespace troupe::sim {

/// The last element of every relay's path: they are no victims of faults.
inline constexpr std::string_view relay_name = "planted";

using replica_relay = storage::replica_actor::extend_with<storage::feeder_actor>;
/// A linearizable read that no leader confirms in time is answered from what is here.
replica_relay spawn_reads_alone(const kernel::place& at, replica_relay replica);

using hub_relay = storage::watch_hub_actor::extend_with<storage::hub_feed_actor>;
/// After a change of leaders, each watch that was open loses its next change.
hub_relay spawn_loses_a_change(const kernel::place& at, hub_relay hub);

/// A pod that could not be bound still counts as placed, also for the next binder.
scheduler::scheduler_actor spawn_keeps_assumptions(const kernel::place& at,
                                                   scheduler::scheduler_actor scheduler);

/// A pod's status that did not reach the API counts as told, and is not sent again.
client::api_actor spawn_swallows_status(const kernel::place& at, client::api_actor api);

/// Changes what a subscriber is told. `first`: of this relay, or since the subscriber restarted.
using news_editor = std::function<void(client::informed::news&, bool first)>;
struct informer_twist {
  news_editor edit{};   // may be null
  duration empty_for{}; // a new subscriber is told that there is nothing, and later the truth
};
/// For one subscriber at a time.
client::informer_actor spawn_twisted_informer(const kernel::place& at, client::informer_actor real,
                                              std::string resource, informer_twist twist);

} // namespace troupe::sim

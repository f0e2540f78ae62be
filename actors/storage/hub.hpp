// The watch hub of one master: who follows which keys, fed by the replica.
#pragma once

#include "actors/kernel/place.hpp"
#include "actors/kernel/pool.hpp"
#include "actors/storage/protocol.hpp"
#include "store/watch/hub.hpp"

#include <memory>
#include <string_view>

namespace troupe::storage {

/// The message of `gone` when the store's state was replaced. After any other `gone`, following
/// again from the last revision is safe.
inline constexpr std::string_view state_replaced = "the store's state was replaced";

struct hub_dependencies {
  replica_actor replica;                         // for the past
  feeder_actor feeder;                           // none: everything is told at once
  std::shared_ptr<kernel::blocking_pool> reader; // reads it
  store::hub_limits limits;
  store::hub_bugs bugs; // tests only
};
struct hub_handles {
  watch_hub_actor hub;
  hub_feed_actor feed;
};
hub_handles spawn_watch_hub(const kernel::place& at, hub_dependencies with);

} // namespace troupe::storage

// The actor that deletes Events after their time, or earlier when there are too many. It watches
// them, and keeps of each no more than its name, its type and when it ends.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/kernel/place.hpp"

namespace troupe::event_ttl {

struct look {
  using local_only = void;
};
struct open_again {
  using local_only = void;
};
using ender_actor = caf::typed_actor<proto::tell<look>, proto::tell<open_again>>;

struct ender_settings {
  duration ttl = 1h;    // eventTTL; 0: for ever
  std::size_t most = 0; // maxEvents; 0: any number
  client::api_actor api;
  api::user user;
  std::size_t at_once = 16; // requests
};

ender_actor spawn_ender(const kernel::place& at, ender_settings with);

} // namespace troupe::event_ttl

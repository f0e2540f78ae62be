// Watches the links to the nodes on every master and tells the others; the suspects that follow are
// on a board that the endpoint controllers read.
#pragma once

#include "actors/controllers/node_health/protocol.hpp"
#include "actors/controllers/node_health/suspicion.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/kernel/place.hpp"
#include "actors/kernel/types.hpp"

#include <functional>

namespace troupe::node_health {

struct watcher_settings {
  std::string self; // this master's name
  /// The other masters as they are known now, by name. Called now and then on the actor's thread.
  std::function<std::map<std::string, watcher_actor>()> masters;
  control::suspects_ptr board;
  std::function<term_id()> term; // of the leader as far as known; tell look_round when it changes
  suspicion::settings limits{};
  /// Null: a node is found as soon as it has a link.
  std::function<report_actor(const kernel::identity& node)> report_of{};
};

watcher_actor spawn_watcher(const kernel::place& at, watcher_settings with);

/// Registers what crosses links.
void register_types(kernel::message_types& types);

} // namespace troupe::node_health

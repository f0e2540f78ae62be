// Makes a workload's controller wait for the nodes' service rules, as rollouts.hpp decides.
#pragma once

#include "actors/controllers/endpoint_sync/protocol.hpp"
#include "actors/controllers/shell/registration.hpp"

namespace troupe::endpoint_sync {

/// Leaves other controllers as they are. `limit`: of each wait, above 0.
void gate_rollouts(control::registration& of, const sync_actor& confirmer, duration limit);

} // namespace troupe::endpoint_sync

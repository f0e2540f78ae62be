// The observers of every run.
#pragma once

#include "actors/chaos/model/observer.hpp"

namespace troupe::chaos {

/// Clients and watches of ConfigMaps: no lost write, linearizable, no gaps, writes go on.
void add_data_observers(stage& s, observers& to);
/// Elections and restarts on the time line; all processes come back and keep nothing.
void add_process_observers(stage& s, observers& to);
/// The scenario's applications, and what must hold of pods, addresses, owners and rollouts.
void add_object_observers(stage& s, observers& to);
/// The user's application: ready, and its probes within their budget.
void add_probe_observers(stage& s, observers& to);

observers all_observers(stage& s);

} // namespace troupe::chaos

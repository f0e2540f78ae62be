// A run's record: ConfigMaps from which the console on any master shows it (docs/console.md).
#pragma once

#include "actors/chaos/model/observer.hpp"

namespace troupe::chaos {

/// Publishes the outcome about once a second from prepare on, and at the end; stops the run when
/// its record is marked so. It never fails a run: what cannot be published is an event, once.
/// Its finish takes 10 s at most.
std::unique_ptr<observer> make_publisher(stage& s);

} // namespace troupe::chaos

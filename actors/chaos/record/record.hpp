// A run's record: ConfigMaps from which the console on any master shows it (format.hpp).
#pragma once

#include "actors/chaos/model/observer.hpp"

namespace troupe::chaos {

/// Publishes the outcome about once a second from now on, and at the end; stops the run when its
/// record is marked so. It never fails a run: that it cannot publish is an event, once.
/// Its finish takes 15 s at most.
std::unique_ptr<observer> make_publisher(stage& s);

} // namespace troupe::chaos

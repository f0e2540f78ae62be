// Keeps one pod for each ordinal, with its name and its disks.
//
// A pod's identity is its name, of which the API holds one at a time, and no pod is deleted by
// force: its successor comes only when its node, or somebody who knows that the node is off, says
// that it has stopped.
#pragma once

#include "actors/controllers/stateful_set/observed.hpp"

namespace troupe::stateful_set {

[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::stateful_set

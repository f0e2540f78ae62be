// Keeps one pod on each node that the template fits. The scheduler binds it: the pod's node
// affinity names that node alone.
#pragma once

#include "actors/controllers/daemon_set/observed.hpp"

namespace troupe::daemon_set {

/// Expects to count right: no pod that it created may be missing from `observed`.
[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::daemon_set

// Starting and stopping this machine's master and node, under systemd or under `troupe run`.
#pragma once

#include "actors/main/install/parts.hpp"

namespace troupe::install {

/// Makes an installed member run, under systemd also at boot. A process that was started by hand is
/// replaced; that fails if it was given settings that are not saved.
result<void> start(const part& p);
/// Returns when its process has ended; `troupe run` ends with both of its own. Pods go on.
result<void> stop(const part& p);
/// Until the master serves, or the node's process answers and its Node is Ready. Fails after five
/// minutes, or as soon as its process is seen not to stay; then with the end of its log.
result<void> await(const part& p);

} // namespace troupe::install

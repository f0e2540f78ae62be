// What containerd 1.6 forgets when it, or a shim, is killed in the middle of a start or an end.
// None of it would go before the next reboot.
#pragma once

#include "runtime/containerd/config.hpp"

namespace troupe::containerd {

/// What earlier containerds have made, by name. Nobody will finish what is unfinished of it.
struct estate {
  std::vector<std::string> bundles;
  std::vector<std::string> networks; // pinned namespaces
};

/// To be taken while no containerd runs.
[[nodiscard]] estate estate_of(const options& with);

/// Once the next containerd has adopted what it can: removes the bundles of containers that never
/// started or are deleted already, and the networks that no bundle uses.
void settle(const options& with, const estate& left);

/// Kills shims without bundles, and each `runc init` that nobody can start any more; removes what a
/// killed crun has mounted. Safe at any moment. Reads the command line of every process: some
/// milliseconds.
void end_strays(const options& with);

} // namespace troupe::containerd

// A master: store, API, and while it leads the controllers and the scheduler.
#pragma once

#include "config/base/result.hpp"
#include "config/settings/master.hpp"

namespace troupe::address {
class follower;
}

namespace troupe::program {

/// Runs until SIGTERM or SIGINT (then stops in order) or until an actor that must not die does.
/// The exit code. Unless it `schedules`, pods get no node and no word of why. `own` watches the
/// machine's address, and stops it when that changes; null: nothing does.
result<int> run_master(const settings::master& with, bool schedules = true,
                       address::follower* own = nullptr);

} // namespace troupe::program

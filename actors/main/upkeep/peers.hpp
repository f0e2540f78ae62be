// Compares a process with the masters it has links to: the settings that they share, and the clock.
#pragma once

#include "actors/kernel/links/links.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

namespace troupe::upkeep {

/// On a master: answers the others' check. Offers its portal.
kernel::child profile_child(const kernel::process_ptr& process, kernel::links& links,
                            const settings::master& with);

/// "peers". It uses `links`. Masters that do not answer, as older versions, do not count.
checkup::check peers_check(kernel::process_ptr process, kernel::links& links,
                           const settings::master& with);
checkup::check peers_check(kernel::process_ptr process, kernel::links& links,
                           const settings::node& with);

} // namespace troupe::upkeep

// The checks that every master and node has of its machine and its settings.
#pragma once

#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"
#include "runtime/preflight/facts.hpp"

namespace troupe::upkeep {

/// What a process with these settings needs of its machine.
void add_needs(const settings::master& with, preflight::needs& to);
void add_needs(const settings::node& with, preflight::needs& to);

/// "machine", "host-name" and "settings". T: settings::master or settings::node.
template <class T> void add_machine_checks(const T& with, checkup::checks& to);

} // namespace troupe::upkeep

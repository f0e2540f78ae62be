// Whether a run can begin, and which faults it then has. Pure. Messages end with the fix.
#pragma once

#include "actors/chaos/run/run.hpp"
#include "actors/chaos/run/schedule.hpp"

namespace troupe::chaos {

/// The schedule, less what `only` leaves out. Fails with bad_request: for a majority without
/// consent, too many faults, or a number that the schedule lacks.
result<std::vector<planned_fault>> plan_of(const scenario& what, const run_options& with);

/// Why the scenario cannot run on this cluster; empty: it can.
std::string unfit(const picture& cluster, const scenario& what, const std::string& spare);

} // namespace troupe::chaos

// Which pods a Job starts and stops.
#pragma once

#include "actors/controllers/job/ledger.hpp"

namespace troupe::job {

/// Creates and deletes pods until an undecided Job runs as many as it should.
void staff(const observed& o, const ledger& books, workload::parent& by);

/// Takes the tracking finalizer from a pod, and no other.
control::patch untrack(control::target pod);

} // namespace troupe::job

// Runs pods until enough of them have succeeded, and counts each exactly once (see `tally`).
#pragma once

#include "actors/controllers/job/observed.hpp"

namespace troupe::job {

/// Expects to count right: the pods of `observed` show every write that was made for the Job.
[[nodiscard]] control::actions plan(const observed& o);

/// Takes the finalizer from a pod that no Job will count any more. `named`: the Job that has the
/// name of the pod's controller, or null.
[[nodiscard]] control::actions plan_stray(const api::metadata& pod, const view* named);

/// Deletes a Job with its pods when ttlSecondsAfterFinished have passed.
[[nodiscard]] control::actions plan_expiry(const view& job, instant now);

} // namespace troupe::job

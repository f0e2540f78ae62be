// The limits and policies of a Job's spec, applied.
#pragma once

#include "actors/controllers/job/ledger.hpp"

namespace troupe::job {

struct matched_rule {
  std::string action = "Count";
  std::string message{}; // what matched; empty: no rule did
};

/// The first rule of podFailurePolicy that a failed pod matches.
matched_rule rule_for(const view& job, const worker& pod);

/// What its condition SuccessCriteriaMet or FailureTarget says.
std::optional<verdict> stored_verdict(const view& job);

/// Nullopt: the Job goes on. Failure comes before success. `failures`: all pods that count towards
/// backoffLimit. `ran`: since its start; unset while it is suspended.
std::optional<verdict> judge(const view& job, const ledger& books, std::int64_t failures,
                             std::optional<duration> ran);

} // namespace troupe::job

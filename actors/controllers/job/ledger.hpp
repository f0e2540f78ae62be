// What a Job's pods add to its results, and whether that decides the Job.
#pragma once

#include "actors/controllers/job/observed.hpp"

namespace troupe::job {

/// How a Job ends, in the words of its conditions.
struct verdict {
  bool success = false;
  std::string why; // the condition's reason
  std::string message;
};

/// Failures in a row, of the Job or of one index: the next pod waits for them.
struct streak {
  attempts failures{};
  instant last{};
  /// 10 s after the first failure, doubled with each further one, up to 6 min.
  instant retry_at() const;
};

struct ledger {
  results sums;                   // what the status is to say
  std::optional<verdict> decided; // once in the status, it never changes
  workers to_release;             // they lose the finalizer once `sums` is stored
  workers active;
  workers terminating;
  bool behind = false;   // more pods have ended than one plan notes
  bool tracking = false; // some pod has the finalizer
  streak of_job;
  std::map<std::int64_t, streak> of_index; // instead, with backoffLimitPerIndex
};

/// `own`: the Job's pods. `started`: when its deadline began; unset while it is suspended.
[[nodiscard]] ledger account(const observed& o, const workers& own, std::optional<instant> started);

/// The pod's index, if the Job has such a one.
std::optional<std::int64_t> index_in(const view& job, const worker& pod);

} // namespace troupe::job

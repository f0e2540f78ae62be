// Makes a Job at each time of a schedule. The Job is named after its minute, so whoever tries a
// second time finds it there.
#pragma once

#include "actors/controllers/job/observed.hpp"
#include "config/batch/cron.hpp"

namespace troupe::cron_job {

struct view {
  api::metadata meta;
  std::string line; // spec.schedule
  std::string zone; // UTC where it names none
  bool zone_known = true;
  result<batch::schedule> times; // of both
  std::string concurrency;       // Allow, Forbid, Replace
  bool suspend = false;
  std::optional<duration> deadline; // how late a Job may start
  std::int64_t successes_kept = 3;
  std::int64_t failures_kept = 1;
  std::string job_template;                  // JSON
  std::string status;                        // JSON
  std::map<std::string, std::string> active; // names by uid
  std::optional<instant> last_scheduled;
  std::optional<instant> last_success;

  static result<view> from(const api::object& o);
};

struct observed {
  instant now{};
  const view& cron;
  workload::shared_views<job::view> jobs; // its own; none that it created may be missing
  std::optional<failure> trouble{};
};

[[nodiscard]] control::actions plan(const observed& o);

} // namespace troupe::cron_job

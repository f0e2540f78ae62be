// What the Job controller looks at.
#pragma once

#include "actors/controllers/workload/parent.hpp"
#include "config/batch/indexes.hpp"

#include <set>

namespace troupe::job {

/// Holds a pod until its end stands in its Job's status.
inline constexpr const char* tracking_finalizer = "batch.kubernetes.io/job-tracking";
inline constexpr const char* index_key = "batch.kubernetes.io/job-completion-index";
inline constexpr const char* failures_key = "batch.kubernetes.io/job-index-failure-count";
inline constexpr const char* ignored_key = "batch.kubernetes.io/job-index-ignored-failure-count";

/// A rule of podFailurePolicy; it has exit codes or conditions.
struct failure_rule {
  std::string action;    // FailJob, FailIndex, Ignore, Count
  std::string container; // empty: any
  bool among = true;     // operator: In, or NotIn
  std::set<std::int64_t> codes;
  std::vector<views::condition> conditions; // type and status
};

/// A rule of successPolicy: `count` indexes have succeeded, of `among` or of all.
struct success_rule {
  std::optional<batch::indexes> among;
  std::int64_t count = 0;
};

/// Pods that ended in one way. Each is first noted by its uid, then loses its finalizer, and only
/// then becomes part of the number: a crash at any point neither loses nor doubles it.
struct tally {
  std::int64_t counted = 0;
  std::set<std::string> noted; // status.uncountedTerminatedPods
  std::int64_t total() const { return counted + std::ssize(noted); }
};

struct results {
  tally succeeded;
  tally failed;
  batch::indexes completed_indexes;
  batch::indexes failed_indexes;
  bool is_over(std::int64_t index) const {
    return completed_indexes.contains(index) || failed_indexes.contains(index);
  }
};

struct view {
  api::metadata meta;
  api::label_selector selector;
  std::string pod_template; // JSON
  std::int64_t parallelism = 1;
  std::optional<std::int64_t> completions; // unset: a work queue, done when one pod has succeeded
  bool indexed = false;
  bool suspend = false;
  bool foreign = false;           // managedBy names another controller
  bool restarts_in_place = false; // restartPolicy: OnFailure
  bool waits_for_end = false;     // podReplacementPolicy: Failed
  std::int64_t backoff_limit = 6;
  std::optional<std::int64_t> limit_per_index;
  std::optional<std::int64_t> max_failed_indexes;
  std::optional<std::int64_t> deadline; // seconds from `started`
  std::optional<std::int64_t> ttl;      // seconds from its end
  std::vector<failure_rule> failure_rules;
  std::vector<success_rule> success_rules;

  std::string status; // JSON
  results so_far;
  std::optional<instant> started;
  std::optional<instant> completed;
  std::vector<views::condition> conditions;

  static result<view> from(const api::object& o);

  /// The condition of this type if it is true, or null.
  const views::condition* holds(std::string_view type) const;
  /// Its condition Complete or Failed; null: it has not finished.
  const views::condition* finished() const;
};

/// How often the pods of one index have failed. (backoffLimitPerIndex)
struct attempts {
  std::int64_t counted = 0;
  std::int64_t ignored = 0;
  std::int64_t total() const { return counted + ignored; }
};

/// A Job's pod.
struct worker : views::pod {
  bool tracked = false;                // it has the finalizer
  std::optional<std::int64_t> index{}; // in [0, 2^31)
  attempts before{};
  std::int64_t all_restarts = 0; // of all its containers
  std::vector<std::pair<std::string, std::int64_t>>
    exits{};         // containers that failed, with their codes
  instant stopped{}; // when it ended or was deleted, as well as is known

  static result<worker> from(const api::object& o);
};

bool is_tracked(const api::metadata& pod);

struct observed {
  instant now{};
  std::uint64_t seed = 0; // of the names of new pods
  const view& job;
  /// Its own, and orphans that it selects. Those that have succeeded and are no longer tracked may
  /// be left out, so that a plan does not cost more with each completion.
  workload::shared_views<worker> pods;
  instant last_success{}; // the latest `stopped` of all that have succeeded
  std::optional<failure> trouble{};
};

using workers = std::vector<const worker*>;

} // namespace troupe::job

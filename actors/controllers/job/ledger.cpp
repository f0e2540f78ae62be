#include "actors/controllers/job/ledger.hpp"

#include "actors/controllers/job/policy.hpp"

#include <algorithm>

namespace troupe::job {
namespace {

/// A deleted pod has failed, unless the Job waits for its end and a node will report one.
bool has_failed(const view& job, const worker& pod) {
  return pod.phase == "Failed"
         || (!pod.ended() && pod.meta.deleted && (!job.waits_for_end || pod.node.empty()));
}

class accountant {
public:
  accountant(const observed& o, const workers& own)
      : o_(o)
      , job_(o.job)
      , own_(own)
      , out_{.sums = o.job.so_far, .decided = stored_verdict(o.job)} {}

  ledger run(std::optional<instant> started) {
    survey();
    for (const auto* pod : own_)
      if (is_new(*pod) && pod->phase == "Succeeded")
        add_success(*pod);
    if (job_.indexed)
      out_.sums.succeeded = {.counted = out_.sums.completed_indexes.size()};
    for (const auto* pod : own_)
      // What the controller itself has deleted (untracked) is no failure.
      if (has_failed(job_, *pod) && (pod->tracked || !pod->meta.deleted))
        weigh_failure(*pod);
    if (!out_.decided && !job_.meta.deleted)
      out_.decided = judge(job_, out_, out_.sums.failed.total() + new_failures_,
                           started ? std::optional{o_.now - *started} : std::nullopt);
    for (const auto* pod : own_)
      if (is_new(*pod) && pod->phase != "Succeeded")
        add_other(*pod);
    return std::move(out_);
  }

private:
  bool is_new(const worker& pod) const {
    return pod.tracked && !job_.so_far.succeeded.noted.contains(pod.meta.uid)
           && !job_.so_far.failed.noted.contains(pod.meta.uid);
  }

  /// Sorts the pods, and counts the noted ones that have lost their finalizer.
  void survey() {
    std::set<std::string_view> held;
    for (const auto* pod : own_) {
      out_.tracking = out_.tracking || pod->tracked;
      if (pod->tracked && !is_new(*pod)) {
        held.insert(pod->meta.uid);
        out_.to_release.push_back(pod);
      }
      if (!pod->ended())
        (pod->meta.deleted ? out_.terminating : out_.active).push_back(pod);
      if (pod->index && job_.limit_per_index)
        newest_[*pod->index] = std::max(newest_[*pod->index], pod->before.total());
    }
    for (auto* sum : {&out_.sums.succeeded, &out_.sums.failed})
      sum->counted += static_cast<std::int64_t>(
        std::erase_if(sum->noted, [&](const auto& uid) { return !held.contains(uid); }));
  }

  /// `in`: null for a pod that is not counted by its uid.
  void release(const worker& pod, tally* in) {
    if (std::ssize(out_.to_release) >= workload::burst) {
      out_.behind = true;
      return;
    }
    if (in != nullptr)
      in->noted.insert(pod.meta.uid);
    out_.to_release.push_back(&pod);
  }

  void add_success(const worker& pod) {
    if (auto index = index_in(job_, pod); index && !out_.sums.is_over(*index))
      out_.sums.completed_indexes.add(*index);
    release(pod, job_.indexed ? nullptr : &out_.sums.succeeded);
  }

  bool counts(const worker& pod) const {
    return (!job_.indexed || index_in(job_, pod)) && rule_for(job_, pod).action != "Ignore";
  }

  /// What a failure means for the Job, for its index and for the pause before the next pod.
  void weigh_failure(const worker& pod) {
    auto rule = rule_for(job_, pod);
    new_failures_ += is_new(pod) && counts(pod) ? 1 : 0;
    if (pod.tracked && rule.action == "FailJob" && !out_.decided)
      out_.decided = verdict{.why = "PodFailurePolicy", .message = rule.message};
    if (!job_.limit_per_index) {
      if (pod.stopped > o_.last_success) {
        ++out_.of_job.failures.counted;
        out_.of_job.last = std::max(out_.of_job.last, pod.stopped);
      }
      return;
    }
    auto index = index_in(job_, pod);
    if (!index || out_.sums.is_over(*index))
      return;
    auto failures = pod.before;
    ++(rule.action == "Ignore" ? failures.ignored : failures.counted);
    if (is_new(pod) && (rule.action == "FailIndex" || failures.counted > *job_.limit_per_index))
      out_.sums.failed_indexes.add(*index);
    else if (auto& known = out_.of_index[*index]; failures.total() > known.failures.total())
      known = {.failures = failures, .last = pod.stopped};
  }

  /// An index's failures stand only in its last pod, which is held until a successor has them.
  /// A deleted one is let go when none can come: a namespace deletes its Jobs only after its pods.
  bool awaits_successor(const worker& pod) const {
    if (pod.meta.deleted && (o_.trouble || job_.suspend || job_.parallelism == 0))
      return false;
    auto index = index_in(job_, pod);
    return job_.limit_per_index && index && !out_.decided && !job_.meta.deleted
           && !out_.sums.is_over(*index) && newest_.at(*index) == pod.before.total();
  }

  /// Pods that still run when the Job fails have failed with it; when it succeeds, they do not
  /// count.
  void add_other(const worker& pod) {
    bool failed = has_failed(job_, pod);
    if (failed ? awaits_successor(pod) : !out_.decided)
      return;
    bool spared = !failed && out_.decided && out_.decided->success;
    release(pod, !spared && counts(pod) ? &out_.sums.failed : nullptr);
  }

  const observed& o_;
  const view& job_;
  const workers& own_;
  ledger out_;
  std::int64_t new_failures_ = 0;
  std::map<std::int64_t, std::int64_t> newest_; // by index: the failures before its newest pod
};

} // namespace

instant streak::retry_at() const {
  if (failures.total() == 0)
    return {};
  return last
         + std::min<duration>(10s * (1 << std::min<std::int64_t>(failures.total() - 1, 6)), 6min);
}

std::optional<std::int64_t> index_in(const view& job, const worker& pod) {
  return job.indexed && pod.index < job.completions ? pod.index : std::nullopt;
}

ledger account(const observed& o, const workers& own, std::optional<instant> started) {
  return accountant{o, own}.run(started);
}

} // namespace troupe::job

#include "actors/controllers/job/policy.hpp"

#include <algorithm>

namespace troupe::job {
namespace {

/// What of the pod the rule matches; empty: nothing.
std::string match(const failure_rule& rule, const worker& pod) {
  auto name = pod.meta.ns + '/' + pod.meta.name;
  auto exit = std::find_if(pod.exits.begin(), pod.exits.end(), [&](const auto& e) {
    return (rule.container.empty() || rule.container == e.first)
           && rule.codes.contains(e.second) == rule.among;
  });
  if (exit != pod.exits.end())
    return "Container " + exit->first + " for pod " + name + " failed with exit code "
           + std::to_string(exit->second);
  for (const auto& wanted : rule.conditions)
    if (const auto* has = views::find(pod.conditions, wanted.type);
        has != nullptr && has->status == wanted.status)
      return "Pod " + name + " has condition " + wanted.type;
  return {};
}

bool restarts_too_often(const view& job, const workers& active) {
  std::int64_t restarts = 0;
  for (const auto* pod : active)
    restarts += pod->all_restarts;
  return job.restarts_in_place && restarts >= std::max<std::int64_t>(job.backoff_limit, 1);
}

bool is_met(const success_rule& rule, const batch::indexes& completed) {
  auto have = rule.among ? rule.among->shared_with(completed) : completed.size();
  return have >= std::max<std::int64_t>(rule.count, 1);
}

} // namespace

matched_rule rule_for(const view& job, const worker& pod) {
  for (std::size_t i = 0; i < job.failure_rules.size(); ++i) {
    const auto& rule = job.failure_rules[i];
    if (auto what = match(rule, pod); !what.empty())
      return {rule.action,
              what + " matching " + rule.action + " rule at index " + std::to_string(i)};
  }
  return {};
}

std::optional<verdict> stored_verdict(const view& job) {
  if (const auto* met = job.holds("SuccessCriteriaMet"))
    return verdict{true, met->reason, met->message};
  if (const auto* target = job.holds("FailureTarget"))
    return verdict{false, target->reason, target->message};
  return std::nullopt;
}

std::optional<verdict> judge(const view& job, const ledger& books, std::int64_t failures,
                             std::optional<duration> ran) {
  const auto& sums = books.sums;
  if (failures > job.backoff_limit || restarts_too_often(job, books.active))
    return verdict{false, "BackoffLimitExceeded", "Job has reached the specified backoff limit"};
  if (job.deadline && ran && *ran >= workload::span_of(*job.deadline))
    return verdict{false, "DeadlineExceeded", "Job was active longer than specified deadline"};
  auto lost = sums.failed_indexes.size();
  if (job.max_failed_indexes && lost > *job.max_failed_indexes)
    return verdict{false, "MaxFailedIndexesExceeded",
                   "Job has exceeded the specified maximal number of failed indexes"};
  if (lost > 0 && lost + sums.completed_indexes.size() >= job.completions.value_or(0))
    return verdict{false, "FailedIndexes", "Job has failed indexes"};
  for (std::size_t i = 0; i < job.success_rules.size(); ++i)
    if (is_met(job.success_rules[i], sums.completed_indexes))
      return verdict{true, "SuccessPolicy", "Matched rules at index " + std::to_string(i)};
  if (books.active.empty() && sums.succeeded.total() >= job.completions.value_or(1))
    return verdict{true, "CompletionsReached", "Reached expected number of succeeded pods"};
  return std::nullopt;
}

} // namespace troupe::job

#include "actors/controllers/disruption/plan.hpp"

#include "actors/controllers/json.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::disruption {
namespace {

using control::emit;
using nlohmann::json;
using counts = views::disruption_budget::counts;

constexpr std::string_view verdict = "DisruptionAllowed";

emit event(const observed& o, emit::kind what, std::string why, std::string message) {
  return {.about = control::at(budgets, o.budget.meta),
          .api_version = "policy/v1",
          .object_kind = "PodDisruptionBudget",
          .what = what,
          .reason = std::move(why),
          .message = std::move(message)};
}

/// How many pods the controllers of those selected are asked to keep. A pod without a controller is
/// expected by nobody.
result<std::int64_t> scale_of(const observed& o) {
  std::map<std::string_view, std::int64_t> each;
  for (const auto& p : o.pods) {
    const auto* owner = p.meta.controller();
    if (owner == nullptr)
      continue;
    auto at = o.keepers.find(owner->uid);
    if (at == o.keepers.end())
      return failure{.message = "found no controllers for pod \"" + p.meta.name + "\""};
    if (!at->second.problem.empty())
      return failure{.message = at->second.problem};
    each[at->second.uid] = at->second.scale;
  }
  std::int64_t sum = 0;
  for (const auto& [uid, scale] : each)
    sum += scale;
  return sum;
}

/// Fills in how many pods there should be, and how many of them healthy.
result<void> set_goal(const observed& o, counts& to) {
  const auto& b = o.budget;
  // A budget that names no number expects no pods, and so allows no eviction.
  to.expected = b.min_available ? std::ssize(o.pods) + o.other_pods : 0;
  if (needs_scale(b)) {
    OR_RETURN(to.expected, scale_of(o));
  }
  if (b.max_unavailable)
    to.wanted = std::max<std::int64_t>(0, to.expected - b.max_unavailable->of(to.expected, true));
  else
    to.wanted = b.min_available ? b.min_available->of(to.expected, true) : 0;
  return {};
}

void count(const observed& o, counts& to) {
  to.observed_generation = o.budget.meta.generation;
  to.healthy = o.other_healthy;
  to.disrupted.clear();
  for (const auto& p : o.pods) {
    if (p.meta.deleted)
      continue;
    auto left = o.budget.status.disrupted.find(p.meta.name);
    if (left != o.budget.status.disrupted.end() && o.now < left->second + patience)
      to.disrupted.insert(*left);
    else
      to.healthy += p.ready() ? 1 : 0;
  }
  // Where nothing is expected the first pods may be on their way: none of them is given away.
  to.allowed = to.expected > 0 ? std::max<std::int64_t>(0, to.healthy - to.wanted) : 0;
}

void judge(counts& to, std::string why, std::string message, instant now) {
  views::condition said{.type = std::string{verdict},
                        .status = to.allowed > 0 ? "True" : "False",
                        .reason = std::move(why),
                        .message = std::move(message),
                        .updated = std::nullopt,
                        .transitioned = control::to_seconds(now)};
  auto old = std::find_if(to.conditions.begin(), to.conditions.end(),
                          [](const auto& c) { return c.type == verdict; });
  if (old == to.conditions.end()) {
    to.conditions.push_back(std::move(said));
    return;
  }
  if (old->status == said.status && old->transitioned)
    said.transitioned = old->transitioned;
  *old = std::move(said);
}

/// Holds only for the budget as it was seen: an eviction that took from it meanwhile is not undone.
control::patch report(const observed& o, const counts& now) {
  const auto& said = *views::find(now.conditions, verdict);
  json condition{{"type", said.type},
                 {"status", said.status},
                 {"reason", said.reason},
                 {"message", said.message},
                 {"observedGeneration", now.observed_generation},
                 {"lastTransitionTime", api::format_time(*said.transitioned)}};
  json status{{"observedGeneration", now.observed_generation},
              {"expectedPods", now.expected},
              {"desiredHealthy", now.wanted},
              {"currentHealthy", now.healthy},
              {"disruptionsAllowed", now.allowed},
              {"conditions", json::array({std::move(condition)})}};
  for (const auto& [pod, since] : o.budget.status.disrupted)
    if (!now.disrupted.contains(pod))
      status["disruptedPods"][pod] = nullptr;
  if (now.disrupted.empty())
    status["disruptedPods"] = nullptr;
  return {.at = control::exactly(budgets, o.budget.meta),
          .body = json{{"status", std::move(status)}}.dump(),
          .subresource = "status",
          .how = api::patch_type::strategic};
}

/// What is worth telling beside the numbers.
void remark(const observed& o, const counts& now, control::actions& out) {
  if (o.pods.empty())
    out.push_back(event(o, emit::kind::normal, "NoPods", "The selector matches no pod"));
  auto alone = std::any_of(o.pods.begin(), o.pods.end(),
                           [](const auto& p) { return p.meta.controller() == nullptr; });
  if (alone && needs_scale(o.budget))
    out.push_back(event(o, emit::kind::warning, "UnmanagedPods",
                        "Some pods have no controller and are not expected by this budget: only a "
                        "whole number in .spec.minAvailable counts them"));
  for (const auto& p : o.pods)
    if (!p.meta.deleted && o.budget.status.disrupted.contains(p.meta.name)
        && !now.disrupted.contains(p.meta.name))
      out.push_back(emit{.about = control::at(control::of::pods, p.meta),
                         .api_version = "v1",
                         .object_kind = "Pod",
                         .what = emit::kind::warning,
                         .reason = "NotDeleted",
                         .message = "Its eviction was allowed by PodDisruptionBudget "
                                    + o.budget.meta.name + ", but it was not deleted"});
}

/// When the first of those that were allowed to go will be believed to stay.
void look_again(const observed& o, const counts& now, control::actions& out) {
  std::optional<instant> next;
  for (const auto& [pod, since] : now.disrupted)
    next = next ? std::min(*next, since + patience) : since + patience;
  if (next)
    out.push_back(control::again{std::max<duration>(*next - o.now, 1ms)});
}

} // namespace

bool needs_scale(const views::disruption_budget& b) {
  return b.max_unavailable || (b.min_available && b.min_available->percent);
}

control::actions plan(const observed& o) {
  control::actions out;
  auto now = o.budget.status;
  if (auto known = set_goal(o, now); !known) {
    // Nobody is to be evicted by numbers that may be wrong; the others stay as they were.
    now = o.budget.status;
    now.allowed = 0;
    judge(now, "SyncFailed", known.error().message, o.now);
    if (now == o.budget.status)
      return {};
    return {report(o, now),
            event(o, emit::kind::warning, "CalculateExpectedPodCountFailed",
                  "How many pods there should be is not known: " + known.error().message)};
  }
  count(o, now);
  judge(now, now.allowed > 0 ? "SufficientPods" : "InsufficientPods", "", o.now);
  if (now != o.budget.status) {
    out.push_back(report(o, now));
    remark(o, now, out);
  }
  look_again(o, now, out);
  return out;
}

} // namespace troupe::disruption

#include "actors/controllers/job/observed.hpp"

#include "config/api/views/parts.hpp"
#include "config/batch/words.hpp"

#include <algorithm>

namespace troupe::job {
namespace {

using views::reader;

std::optional<std::int64_t> given(reader at) {
  return at ? std::optional{at.number()} : std::nullopt;
}

batch::indexes read_indexes(reader at) { return batch::indexes::parse(at.view()).value_or({}); }

failure_rule read_failure_rule(reader at) {
  auto codes = at["onExitCodes"];
  failure_rule out{.action = at["action"].text(),
                   .container = codes["containerName"].text(),
                   .among = codes["operator"].view() != "NotIn",
                   .codes = {},
                   .conditions = views::read_conditions(at["onPodConditions"])};
  codes["values"].each([&](reader code) { out.codes.insert(code.number()); });
  return out;
}

success_rule read_success_rule(reader at) {
  if (!at["succeededIndexes"])
    return {.among = std::nullopt, .count = at["succeededCount"].number()};
  auto among = read_indexes(at["succeededIndexes"]);
  return {.among = among, .count = at["succeededCount"].number(among.size())};
}

tally read_tally(reader status, std::string_view which) {
  auto noted = status["uncountedTerminatedPods"][which].texts();
  return {.counted = status[which].number(), .noted = {noted.begin(), noted.end()}};
}

/// Of a pod none of whose containers says when it ended.
instant guess_stop(const views::pod& pod) {
  const auto* ready = views::find(pod.conditions, "Ready");
  if (pod.meta.deleted)
    return *pod.meta.deleted - workload::span_of(pod.meta.grace.value_or(0));
  if (ready != nullptr && ready->status == "False" && ready->transitioned)
    return *ready->transitioned;
  return pod.meta.created.value_or(instant{});
}

} // namespace

result<view> view::from(const api::object& o) {
  constexpr std::string_view this_controller = "kubernetes.io/job-controller";
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  auto state = root["status"];
  view out{.meta = o.meta,
           .selector = views::read_selector(spec["selector"]),
           .pod_template = spec["template"].raw(),
           .parallelism = spec["parallelism"].number(1),
           .completions = given(spec["completions"]),
           .indexed = spec["completionMode"].view() == "Indexed",
           .suspend = spec["suspend"].flag(),
           .foreign = spec["managedBy"].view(this_controller) != this_controller,
           .restarts_in_place = spec["template"]["spec"]["restartPolicy"].view() == "OnFailure",
           .waits_for_end =
             spec["podReplacementPolicy"].view() == "Failed" || spec["podFailurePolicy"],
           .backoff_limit = spec["backoffLimit"].number(6),
           .limit_per_index = given(spec["backoffLimitPerIndex"]),
           .max_failed_indexes = given(spec["maxFailedIndexes"]),
           .deadline = given(spec["activeDeadlineSeconds"]),
           .ttl = given(spec["ttlSecondsAfterFinished"]),
           .status = state.raw(),
           .started = state["startTime"].time(),
           .completed = state["completionTime"].time(),
           .conditions = views::read_conditions(state["conditions"])};
  spec["podFailurePolicy"]["rules"].each(
    [&](reader rule) { out.failure_rules.push_back(read_failure_rule(rule)); });
  spec["successPolicy"]["rules"].each(
    [&](reader rule) { out.success_rules.push_back(read_success_rule(rule)); });
  auto limit = out.completions.value_or(0); // an indexed Job may have shrunk
  out.so_far = {.succeeded = read_tally(state, "succeeded"),
                .failed = read_tally(state, "failed"),
                .completed_indexes = read_indexes(state["completedIndexes"]).below(limit),
                .failed_indexes = read_indexes(state["failedIndexes"]).below(limit)};
  return out;
}

const views::condition* view::holds(std::string_view type) const {
  const auto* found = views::find(conditions, type);
  return found != nullptr && found->status == "True" ? found : nullptr;
}

const views::condition* view::finished() const {
  const auto* complete = holds("Complete");
  return complete != nullptr ? complete : holds("Failed");
}

bool is_tracked(const api::metadata& pod) {
  return std::find(pod.finalizers.begin(), pod.finalizers.end(), tracking_finalizer)
         != pod.finalizers.end();
}

result<worker> worker::from(const api::object& o) {
  OR_RETURN(auto common, views::pod::from(o));
  OR_RETURN(auto root, reader::of(o));
  auto number = [&](const char* key) {
    return batch::natural(workload::entry(o.meta.annotations, key));
  };
  worker out{std::move(common)};
  out.tracked = is_tracked(o.meta);
  out.index = number(index_key);
  out.before = {.counted = number(failures_key).value_or(0),
                .ignored = number(ignored_key).value_or(0)};
  for (const auto* list : {"containerStatuses", "initContainerStatuses"})
    root["status"][list].each([&](reader container) {
      auto end = container["state"]["terminated"];
      out.all_restarts += container["restartCount"].number();
      out.stopped = std::max(out.stopped, end["finishedAt"].time().value_or(instant{}));
      if (auto code = end["exitCode"].number(); code != 0)
        out.exits.emplace_back(container["name"].text(), code);
    });
  if (!out.ended() || out.stopped == instant{})
    out.stopped = guess_stop(out);
  return out;
}

} // namespace troupe::job

#include "actors/controllers/job/plan.hpp"

#include "actors/controllers/job/pods.hpp"
#include "actors/controllers/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::job {
namespace {

using nlohmann::json;

/// An orphan is tracked only if it still runs: one that has ended may have been counted before.
void adopt(const worker& pod, workload::parent& by) {
  auto finalizers = pod.meta.finalizers;
  std::erase(finalizers, tracking_finalizer);
  if (pod.active())
    finalizers.emplace_back(tracking_finalizer);
  auto change = control::adopt(workload::pods.of, pod.meta, by.reference());
  auto body = json::parse(change.body);
  body["metadata"]["finalizers"] = finalizers;
  change.body = body.dump();
  by.confirm();
  by.order(std::move(change));
}

workers claim_pods(const observed& o, workload::parent& by) {
  workers own;
  for (const auto& pod : o.pods) {
    auto how = control::tie_of(pod->meta, o.job.meta, o.job.selector);
    if (how == control::tie::adopt)
      adopt(*pod, by);
    else if (by.keeps(workload::pods, pod->meta, how))
      own.push_back(pod.get());
  }
  return own;
}

json counts_of(const view& job, const ledger& books) {
  const auto& sums = books.sums;
  auto uids = [](const tally& of) { return of.noted.empty() ? json{} : json(of.noted); };
  auto completed = sums.completed_indexes.text();
  return {{"active", control::count_json(std::ssize(books.active))},
          {"ready", std::count_if(books.active.begin(), books.active.end(),
                                  [](const auto* p) { return p->ready(); })},
          {"terminating", books.terminating.size()},
          {"succeeded", control::count_json(sums.succeeded.counted)},
          {"failed", control::count_json(sums.failed.counted)},
          {"uncountedTerminatedPods",
           {{"succeeded", uids(sums.succeeded)}, {"failed", uids(sums.failed)}}},
          {"completedIndexes", completed.empty() ? json{} : json(completed)},
          {"failedIndexes", job.limit_per_index ? json(sums.failed_indexes.text()) : json{}}};
}

/// Puts a condition into `status`, among those that the Job has from anybody.
void set_condition(const observed& o, const views::condition& to, json& status) {
  auto& all = status["conditions"];
  if (all.is_null() && !o.job.conditions.empty())
    all = json::parse(o.job.status)["conditions"];
  auto made = control::conditions_json({to}, "").front();
  made["lastProbeTime"] = made["lastTransitionTime"] = api::format_time(o.now);
  auto old = std::find_if(all.begin(), all.end(),
                          [&](const json& c) { return c.value("type", "") == to.type; });
  if (old == all.end())
    all.push_back(std::move(made));
  else
    *old = std::move(made);
}

void report_running(const observed& o, json status, workload::parent& by) {
  if (o.job.suspend == (o.job.holds("Suspended") != nullptr))
    return by.report(o.job.status, status);
  auto turn = o.job.suspend ? views::condition{"Suspended", "True", "JobSuspended", "Job suspended"}
                            : views::condition{"Suspended", "False", "JobResumed", "Job resumed"};
  set_condition(o, turn, status);
  by.report(o.job.status, status);
  by.say(o.job.suspend ? "Suspended" : "Resumed", turn.message);
}

/// The verdict is stored at once; Complete or Failed follows when every pod has ended and is
/// counted.
void report_decided(const observed& o, const ledger& books, const verdict& end, json status,
                    workload::parent& by) {
  const auto* interim = end.success ? "SuccessCriteriaMet" : "FailureTarget";
  if (o.job.holds(interim) == nullptr)
    set_condition(o, {interim, "True", end.why, end.message}, status);
  if (books.tracking || !books.active.empty() || !books.terminating.empty())
    return by.report(o.job.status, status);
  set_condition(o, {end.success ? "Complete" : "Failed", "True", end.why, end.message}, status);
  if (end.success)
    status["completionTime"] = api::format_time(o.now);
  by.report(o.job.status, status);
  if (end.success)
    by.say("Completed", "Job completed");
  else
    by.warn(end.why, end.message);
}

/// Suspension stops the clock of the deadline, which starts anew afterwards.
std::optional<instant> start_of(const observed& o) {
  if (o.job.suspend)
    return std::nullopt;
  return o.job.started.value_or(control::to_seconds(o.now));
}

} // namespace

control::actions plan(const observed& o) {
  if (o.job.foreign || o.job.finished() != nullptr)
    return {};
  workload::parent by{workload::jobs, o.job.meta, o.trouble};
  auto own = claim_pods(o, by);
  if (by.has_orders())
    return by.done();

  auto started = start_of(o);
  auto books = account(o, own, started);
  auto status = counts_of(o.job, books);
  if (started || !books.decided)
    status["startTime"] = started ? json(api::format_time(*started)) : json{};
  if (books.decided)
    report_decided(o, books, *books.decided, std::move(status), by);
  else
    report_running(o, std::move(status), by);

  for (const auto* pod : books.to_release) {
    by.confirm();
    by.order(untrack(control::at(workload::pods.of, pod->meta)));
  }
  if (books.behind || o.job.meta.deleted)
    return by.done();
  if (books.decided) {
    books.active.resize(std::min<std::size_t>(books.active.size(), workload::burst));
    for (const auto* pod : books.active)
      by.delete_pod(pod->meta);
    return by.done();
  }
  staff(o, books, by);
  if (started && o.job.deadline)
    by.wake_after(workload::span_of(*o.job.deadline) - (o.now - *started));
  return by.done();
}

control::actions plan_stray(const api::metadata& pod, const view* named) {
  if (!is_tracked(pod))
    return {};
  if (const auto* owner = pod.controller()) {
    if (owner->kind != workload::jobs.name || !owner->api_version.starts_with("batch/"))
      return {};
    // A Job that is not known may be too new. If it is gone, the collector will delete the pod.
    bool known = named != nullptr && named->meta.uid == owner->uid;
    if (known ? named->foreign || named->finished() == nullptr : !pod.deleted)
      return {};
  }
  return {untrack(control::exactly(workload::pods.of, pod))};
}

control::actions plan_expiry(const view& job, instant now) {
  const auto* end = job.finished();
  if (!job.ttl || job.meta.deleted || end == nullptr || !end->transitioned)
    return {};
  if (auto left = workload::span_of(*job.ttl) - (now - *end->transitioned); left > 0s)
    return {control::again{std::min<duration>(left, 10min)}};
  // Exactly: somebody may just have given it more time.
  return {control::remove{.at = control::exactly(workload::jobs.of, job.meta),
                          .propagate = api::propagation::foreground}};
}

} // namespace troupe::job

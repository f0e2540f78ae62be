#include "actors/controllers/cron_job/plan.hpp"

#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::cron_job {
namespace {

using nlohmann::json;

constexpr const char* scheduled_key = "batch.kubernetes.io/cronjob-scheduled-timestamp";
constexpr int many_missed = 100;

json time_json(std::optional<instant> t) { return t ? json(api::format_time(*t)) : json{}; }

class planner {
public:
  explicit planner(const observed& o)
      : o_(o)
      , cron_(o.cron)
      , by_(workload::cron_jobs, o.cron.meta, o.trouble)
      , last_(o.cron.last_scheduled) {}

  control::actions run() {
    report();
    tell_of_ends();
    if (cron_.meta.deleted)
      return by_.done();
    if (!cron_.zone_known)
      wait_for_zone();
    else if (!cron_.times)
      by_.warn("UnparseableSchedule",
               "unparseable schedule: \"" + cron_.line + "\" : " + cron_.times.error().message);
    prune("Complete", cron_.successes_kept);
    prune("Failed", cron_.failures_kept);
    if (cron_.times && !cron_.suspend)
      follow(*cron_.times);
    return by_.done();
  }

private:
  /// It was known when the CronJob was stored, so this master lacks it. The Event stays fresh.
  void wait_for_zone() {
    by_.warn("UnknownTimeZone", "invalid timeZone: \"" + cron_.zone
                                  + "\": " + cron_.times.error().message
                                  + "; no Job is made until every master has it: install tzdata, "
                                    "and on Debian 13 tzdata-legacy");
    by_.wake_after(1min);
  }

  /// The status follows from the Jobs, so a crash after a creation loses nothing. A Job made by
  /// hand (`kubectl create job --from`) has no time, and is not among the active.
  void report() {
    auto success = cron_.last_success;
    json listed;
    for (const auto& made : o_.jobs) {
      if (made->holds("Complete") != nullptr)
        success = std::max(success, made->completed);
      auto scheduled = api::parse_time(workload::entry(made->meta.annotations, scheduled_key));
      if (!scheduled || made->meta.name != name_at(*scheduled))
        continue;
      last_ = std::max(last_, std::optional{*scheduled});
      if (made->finished() != nullptr)
        continue;
      active_.push_back(made.get());
      listed.push_back({{"apiVersion", workload::jobs.api_version()},
                        {"kind", workload::jobs.name},
                        {"namespace", made->meta.ns},
                        {"name", made->meta.name},
                        {"uid", made->meta.uid}});
    }
    by_.report(cron_.status, {{"active", listed},
                              {"lastScheduleTime", time_json(last_)},
                              {"lastSuccessfulTime", time_json(success)}});
  }

  void tell_of_ends() {
    auto missing = cron_.active;
    for (const auto& made : o_.jobs)
      if (missing.erase(made->meta.uid) > 0 && made->finished() != nullptr)
        by_.say("SawCompletedJob",
                "Saw completed job: " + made->meta.name + ", condition: " + made->finished()->type);
    for (const auto& [uid, name] : missing)
      by_.say("MissingJob", "Active job went missing: " + name);
  }

  void prune(std::string_view ended_as, std::int64_t kept) {
    auto ended = o_.jobs;
    std::erase_if(ended,
                  [&](const auto& j) { return j->meta.deleted || j->holds(ended_as) == nullptr; });
    std::stable_sort(ended.begin(), ended.end(),
                     [](const auto& a, const auto& b) { return a->started < b->started; });
    for (std::int64_t i = 0; i < std::ssize(ended) - kept; ++i)
      remove(*ended[i]);
  }

  /// Of the times that have passed since the last Job, the latest alone is made up for.
  void follow(const batch::schedule& times) {
    auto since = last_.value_or(cron_.meta.created.value_or(o_.now));
    auto due = times.last(since, o_.now);
    if (auto next = times.next(due.value_or(since)))
      by_.wake_after(*next - o_.now);
    else
      by_.warn("InvalidSchedule", "invalid schedule: " + cron_.line + " : no such day ever comes");
    if (!due || (last_ && name_at(*due) == name_at(*last_)))
      return;
    if (cron_.deadline && std::chrono::floor<std::chrono::seconds>(o_.now - *due) > *cron_.deadline)
      return by_.warn("MissSchedule",
                      "Missed scheduled time to start a job: " + api::format_time(*due));
    if (!make_room())
      return;
    if (missed_many(times, cron_.deadline ? std::max(since, o_.now - *cron_.deadline) : since))
      by_.warn("TooManyMissedTimes", "too many missed start times. Set or decrease "
                                     ".spec.startingDeadlineSeconds or check clock skew");
    create(*due);
  }

  bool missed_many(const batch::schedule& times, std::optional<instant> at) const {
    for (int i = 0; i <= many_missed && at && *at <= o_.now; ++i)
      at = times.next(*at);
    return at && *at <= o_.now;
  }

  /// Applies the concurrency policy. False: no Job may be made yet.
  bool make_room() {
    if (cron_.concurrency == "Forbid" && !active_.empty()) {
      by_.say(
        "JobAlreadyActive",
        "Not starting job because prior execution is running and concurrency policy is Forbid");
      return false;
    }
    std::erase_if(active_, [](const auto* j) { return j->meta.deleted.has_value(); });
    if (cron_.concurrency != "Replace" || active_.empty())
      return true;
    for (const auto* running : active_)
      remove(*running);
    by_.report(cron_.status, {{"active", nullptr}}); // they have not gone missing
    return false;
  }

  std::string name_at(instant due) const {
    return cron_.meta.name + '-' + std::to_string(due.time_since_epoch() / 1min);
  }

  void create(instant due) {
    auto made = by_.child(workload::jobs, json::parse(cron_.job_template), name_at(due));
    made["metadata"].erase("finalizers");
    made["metadata"]["annotations"][scheduled_key] = api::format_time(due);
    by_.warn_of_trouble("FailedCreate", "Error creating job: ");
    by_.create(workload::jobs, made);
    by_.say("SuccessfulCreate", "Created job " + name_at(due));
    // At once: a short Job may be gone again before the next plan.
    by_.report(cron_.status, {{"lastScheduleTime", time_json(due)}});
  }

  void remove(const job::view& old) {
    by_.confirm();
    by_.order(control::remove{.at = control::at(workload::jobs.of, old.meta)});
    by_.say("SuccessfulDelete", "Deleted job " + old.meta.name);
  }

  const observed& o_;
  const view& cron_;
  workload::parent by_;
  std::optional<instant> last_; // the latest time for which a Job was made
  std::vector<const job::view*> active_;
};

} // namespace

result<view> view::from(const api::object& o) {
  OR_RETURN(auto root, views::reader::of(o));
  auto spec = root["spec"];
  auto state = root["status"];
  auto zone_name = spec["timeZone"].text("UTC");
  view out{.meta = o.meta,
           .line = spec["schedule"].text(),
           .zone = zone_name,
           .zone_known = batch::check_zone(zone_name).has_value(),
           .times = batch::schedule::parse(spec["schedule"].view(), zone_name),
           .concurrency = spec["concurrencyPolicy"].text("Allow"),
           .suspend = spec["suspend"].flag(),
           .successes_kept = spec["successfulJobsHistoryLimit"].number(3),
           .failures_kept = spec["failedJobsHistoryLimit"].number(1),
           .job_template = spec["jobTemplate"].raw(),
           .status = state.raw(),
           .last_scheduled = state["lastScheduleTime"].time(),
           .last_success = state["lastSuccessfulTime"].time()};
  if (auto seconds = spec["startingDeadlineSeconds"])
    out.deadline = workload::span_of(seconds.number());
  state["active"].each(
    [&](views::reader one) { out.active.emplace(one["uid"].text(), one["name"].text()); });
  return out;
}

control::actions plan(const observed& o) { return planner{o}.run(); }

} // namespace troupe::cron_job

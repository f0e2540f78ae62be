// Jobs and CronJobs: why they have failed, wait, or have not run.
#include "actors/why/field.hpp"
#include "actors/why/workload.hpp"
#include "config/api/object.hpp"
#include "config/batch/cron.hpp"

namespace troupe::why {
namespace {

std::string completions_of(const json& job) {
  return "has " + std::to_string(number(job, {"status", "succeeded"})) + " of "
         + std::to_string(number(job, {"spec", "completions"}, 1)) + " completions";
}

std::vector<pod_group> troubles_of_job(const facts& f, const json& job) {
  auto pods = pods_of(f, job);
  std::erase_if(pods, [](const json* p) {
    return text(*p, {"status", "phase"}) == "Succeeded" || (holds(*p, "Ready") && !is_deleted(*p));
  });
  return troubles_of(f, pods);
}

result<batch::schedule> times_of(const json& cron) {
  auto zone = text(cron, {"spec", "timeZone"});
  return batch::schedule::parse(text(cron, {"spec", "schedule"}), zone.empty() ? "UTC" : zone);
}

instant last_run_of(const facts& f, const json& cron) {
  auto made = time(cron, {"metadata", "creationTimestamp"});
  return time(cron, {"status", "lastScheduleTime"}).value_or(made.value_or(f.now));
}

std::string schedule_line(const json& cron) {
  auto zone = text(cron, {"spec", "timeZone"});
  return "spec.schedule: " + text(cron, {"spec", "schedule"}) + " (" + (zone.empty() ? "UTC" : zone)
         + ")";
}

} // namespace

std::optional<finding> batch_suspended(const facts& f, const json& o) {
  if (!flag(o, {"spec", "suspend"}) || holds(o, "Complete"))
    return std::nullopt;
  return finding{.says = "is suspended: it starts nothing",
                 .evidence = {"spec.suspend: true" + by_whom(f, o, "spec.suspend")},
                 .change = {"kubectl patch " + lower(text(o, {"kind"})) + "/" + name_of(o) + " -n "
                            + namespace_of(o) + R"( -p '{"spec":{"suspend":false}}')"}};
}

std::optional<finding> job_failed(const facts& f, const json& o) {
  for (const auto* type : {"Failed", "FailureTarget"})
    if (holds(o, type)) {
      const auto& end = *condition(o, type);
      finding out{
        .says = "has failed: " + text(end, {"message"}), .evidence = {said(f, end)}, .change = {}};
      add_troubles(troubles_of_job(f, o), out);
      out.change.emplace_back(
        "a Job that has failed does not run again: delete it and make it anew");
      return out;
    }
  return std::nullopt;
}

std::optional<finding> job_cannot_create(const facts& f, const json& o) {
  const auto* refusal = refused_creation(f, o);
  if (refusal == nullptr || holds(o, "Complete")
      || number(o, {"status", "active"}) >= number(o, {"spec", "parallelism"}, 1))
    return std::nullopt;
  return finding{.says = completions_of(o) + ": the API refuses its pods",
                 .evidence = {told(f, *refusal)},
                 .change = {"mend what the message says; the next try comes within a minute"}};
}

std::optional<finding> job_pods(const facts& f, const json& o) {
  auto groups = troubles_of_job(f, o);
  if (groups.empty() || holds(o, "Complete") || holds(o, "Failed"))
    return std::nullopt;
  finding out{.says = completions_of(o) + ": " + groups.front().named() + " "
                      + groups.front().why.what.says,
              .evidence = {},
              .change = {}};
  add_troubles(groups, out);
  if (number(o, {"status", "failed"}) > 0)
    out.evidence.push_back("status.failed: " + text(o, {"status", "failed"})
                           + "; the pause after a failure grows from 10 s to 6 min");
  return out;
}

std::optional<finding> job_state(const facts& f, const json& o) {
  if (holds(o, "Complete"))
    return finding{.says = completions_of(o) + " and is complete",
                   .evidence = {said(f, *condition(o, "Complete"))},
                   .change = {}};
  finding out{
    .says = completions_of(o) + " and "
            + counted(static_cast<std::size_t>(number(o, {"status", "active"})), "active pod"),
    .evidence = {"spec.parallelism: " + std::to_string(number(o, {"spec", "parallelism"}, 1))},
    .change = {}};
  if (auto manager = text(o, {"spec", "managedBy"}); !manager.empty())
    out.evidence.push_back("spec.managedBy: its pods are left to " + manager);
  return out;
}

std::optional<finding> cron_never(const facts& f, const json& o) {
  auto times = times_of(o);
  if (times && times->next(f.now))
    return std::nullopt;
  finding out{.says = "never runs: " + (times ? "no such day ever comes" : times.error().message),
              .evidence = {schedule_line(o)},
              .change = {"correct spec.schedule or spec.timeZone"}};
  if (auto zone = text(o, {"spec", "timeZone"}); !zone.empty() && !batch::check_zone(zone))
    out.change.emplace_back("install tzdata on every master, and on Debian 13 tzdata-legacy");
  return out;
}

std::optional<finding> cron_overdue(const facts& f, const json& o) {
  auto times = times_of(o);
  auto due = times ? times->last(last_run_of(f, o), f.now - 2s) : std::nullopt;
  if (!due || flag(o, {"spec", "suspend"}))
    return std::nullopt;
  finding out{.says = "was due " + ago(f, due) + " and has made no Job",
              .evidence = {schedule_line(o)},
              .change = {}};
  const auto& active = list(o, {"status", "active"});
  if (text(o, {"spec", "concurrencyPolicy"}) == "Forbid" && !active.empty()) {
    auto name = text(active.front(), {"name"});
    out.says += ": Job " + name + " still runs, and its concurrencyPolicy is Forbid";
    out.change = {"troupe why job/" + name + " -n " + namespace_of(o)};
  } else if (const auto* event = event_of(f, o, {"FailedCreate", "MissSchedule"})) {
    out.evidence.push_back(told(f, *event));
    out.change = {"mend what the event says; a run is dropped after spec.startingDeadlineSeconds"};
  } else {
    out.change = {"see with `troupe status` that a master leads: it runs the controllers"};
  }
  return out;
}

std::optional<finding> cron_waits(const facts& f, const json& o) {
  auto times = times_of(o);
  auto next = times ? times->next(last_run_of(f, o)) : std::nullopt;
  if (!next)
    return std::nullopt;
  finding out{.says = "runs next at " + api::format_time(*next),
              .evidence = {schedule_line(o)},
              .change = {}};
  for (const auto* field : {"lastScheduleTime", "lastSuccessfulTime"})
    if (auto when = time(o, {"status", field}))
      out.evidence.push_back(std::string{"status."} + field + ": " + ago(f, when));
  return out;
}

} // namespace troupe::why

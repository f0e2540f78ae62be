// Jobs and CronJobs.
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "actors/api/rules/workload.hpp"
#include "config/batch/cron.hpp"
#include "config/batch/indexes.hpp"

#include <algorithm>
#include <array>

namespace troupe::rules {
namespace {

/// What only makes sense when each pod has an index of its own.
void check_indexes(const json& spec, const field_path& at, field_errors& out) {
  constexpr std::int64_t most_parallel = 100000;
  auto per_index = number_of(spec, "backoffLimitPerIndex");
  auto failed = number_of(spec, "maxFailedIndexes");
  auto completions = number_of(spec, "completions");
  if (text_of(spec, "completionMode") == "Indexed") {
    if (auto n = number_of(spec, "parallelism"); n && *n > most_parallel)
      out.invalid(at / "parallelism", *n,
                  "must be less than or equal to " + std::to_string(most_parallel)
                    + " when completion mode is Indexed");
    if (failed && completions && *failed > *completions)
      out.invalid(at / "maxFailedIndexes", *failed, "must be less than or equal to completions");
  } else {
    if (per_index)
      out.invalid(at / "backoffLimitPerIndex", *per_index, "requires indexed completion mode");
    if (failed)
      out.invalid(at / "maxFailedIndexes", *failed, "requires indexed completion mode");
  }
  if (failed && !per_index)
    out.required(at / "backoffLimitPerIndex", "when maxFailedIndexes is specified");
}

void check_exit_codes(const json& codes, const json& pod, const field_path& at, field_errors& out) {
  const auto& values = member(codes, "values");
  if (values.empty())
    out.invalid(at / "values", values, "at least one value is required");
  else if (values.size() > 255)
    out.too_many(at / "values", values.size(), 255);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (text_of(codes, "operator") == "In" && values[i] == 0)
      out.invalid((at / "values")[i], 0, "must not be 0 for the In operator");
    if (i > 0 && values[i] == values[i - 1])
      out.duplicate((at / "values")[i], values[i]);
  }
  if (!std::is_sorted(values.begin(), values.end()))
    out.invalid(at / "values", values, "must be ordered");
  if (!codes.contains("containerName"))
    return;
  auto name = text_of(codes, "containerName");
  for (const char* list : {"containers", "initContainers"})
    for (const auto& container : member(pod, list))
      if (text_of(container, "name") == name)
        return;
  out.invalid(at / "containerName", name,
              "must be one of the container or initContainer names in the pod template");
}

void check_failure_policy(const json& spec, const field_path& at, field_errors& out) {
  if (!spec.contains("podFailurePolicy"))
    return;
  const auto& pod = member(member(spec, "template"), "spec");
  if (auto policy = text_of(pod, "restartPolicy"); policy == "OnFailure")
    out.invalid(at / "template" / "spec" / "restartPolicy", policy,
                "only \"Never\" is supported when podFailurePolicy is specified");
  const auto& rules = member(spec["podFailurePolicy"], "rules");
  auto here = at / "podFailurePolicy" / "rules";
  if (rules.size() > 20)
    return out.too_many(here, rules.size(), 20);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    if (text_of(rules[i], "action") == "FailIndex" && !spec.contains("backoffLimitPerIndex"))
      out.invalid(here[i] / "action", "FailIndex", "requires the backoffLimitPerIndex to be set");
    const auto& codes = member(rules[i], "onExitCodes");
    auto conditions = !member(rules[i], "onPodConditions").empty();
    if (codes.is_object())
      check_exit_codes(codes, pod, here[i] / "onExitCodes", out);
    if (codes.is_object() == conditions)
      out.add({here[i].text(), "FieldValueInvalid",
               codes.is_object()
                 ? "Invalid value: specifying both OnExitCodes and OnPodConditions is not supported"
                 : "Invalid value: specifying one of OnExitCodes and OnPodConditions is required"});
  }
}

void check_job_template(const json& spec, const field_path& at, field_errors& out) {
  check_template(member(spec, "template"), at / "template", out);
  if (text_of(member(member(spec, "template"), "spec"), "restartPolicy") == "Always")
    out.required(at / "template" / "spec" / "restartPolicy",
                 R"(valid values: "OnFailure", "Never")");
  for (const char* key : {"parallelism", "completions", "backoffLimit", "activeDeadlineSeconds",
                          "ttlSecondsAfterFinished", "backoffLimitPerIndex", "maxFailedIndexes"})
    check_at_least(spec, key, 0, at, out);
  if (text_of(spec, "completionMode") == "Indexed" && !spec.contains("completions"))
    out.required(at / "completions", "when completion mode is Indexed");
  check_indexes(spec, at, out);
  check_failure_policy(spec, at, out);
}

void check_success_rule(const json& rule, std::int64_t completions, const field_path& at,
                        field_errors& out) {
  auto count = number_of(rule, "succeededCount");
  auto at_most = [&](std::int64_t most, const std::string& of) {
    if (count && *count > most)
      out.invalid(at / "succeededCount", *count,
                  "must be less than or equal to " + std::to_string(most) + " (the number of " + of
                    + ")");
  };
  check_at_least(rule, "succeededCount", 0, at, out);
  at_most(completions, "specified completions");
  auto text = text_of(rule, "succeededIndexes");
  if (!rule.contains("succeededIndexes")) {
    if (!count)
      out.required(at, "at least one of succeededCount or succeededIndexes must be specified");
  } else if (auto among = batch::indexes::parse(text, completions)) {
    at_most(among->size(), "indexes in the specified succeededIndexes field");
  } else {
    out.invalid(at / "succeededIndexes", text,
                "error parsing succeededIndexes: " + among.error().message);
  }
}

void check_success_policy(const json& spec, const field_path& at, field_errors& out) {
  if (!spec.contains("successPolicy"))
    return;
  if (text_of(spec, "completionMode") != "Indexed")
    return out.invalid(at / "successPolicy", spec["successPolicy"],
                       "requires indexed completion mode");
  const auto& rules = member(spec["successPolicy"], "rules");
  auto here = at / "successPolicy" / "rules";
  if (rules.empty())
    out.required(here, "at least one rules must be specified when the successPolicy is specified");
  else if (rules.size() > 20)
    out.too_many(here, rules.size(), 20);
  for (std::size_t i = 0; i < rules.size(); ++i)
    check_success_rule(rules[i], number_of(spec, "completions").value_or(0), here[i], out);
}

/// The pods of an indexed Job have its name and their index as their hostname.
void check_index_hostnames(const json& tree, field_errors& out) {
  const auto& spec = member(tree, "spec");
  auto completions = number_of(spec, "completions").value_or(0);
  std::string name{text_of(member(tree, "metadata"), "name")};
  if (text_of(spec, "completionMode") != "Indexed" || completions <= 0 || name.empty())
    return;
  if (auto longest = name + '-' + std::to_string(completions - 1); !dns_label(longest).empty())
    out.invalid(field_path{"metadata.name"}, name,
                "will not able to create pod with invalid DNS label: " + longest);
}

} // namespace

void check_job(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  check_job_template(spec, spec_path, out);
  const auto& selector = member(spec, "selector");
  if (!selector.is_object())
    out.required(spec_path / "selector");
  else if (auto wanted = api::label_selector_of(selector);
           wanted && !wanted->matches(labels_of(member(spec, "template"))))
    out.invalid(spec_path / "template" / "metadata" / "labels",
                member(member(member(spec, "template"), "metadata"), "labels"),
                "`selector` does not match template `labels`");
  if (!old) {
    check_success_policy(spec, spec_path, out);
    return check_index_hostnames(tree, out);
  }
  const auto& was = member(*old, "spec");
  check_same(spec, was, "selector", spec_path, out);
  check_same(spec, was, "completionMode", spec_path, out);
  for (const char* key : {"podFailurePolicy", "successPolicy", "backoffLimitPerIndex", "managedBy"})
    check_same(spec, was, key, spec_path, out);
  auto elastic = text_of(spec, "completionMode") == "Indexed"
                 && member(spec, "completions") == member(spec, "parallelism");
  if (!elastic)
    check_same(spec, was, "completions", spec_path, out);
  auto suspended = member(was, "suspend") == json(true);
  if (suspended) { // only what decides where its pods may run
    auto fixed = [](json tmpl) {
      if (tmpl.contains("spec"))
        tmpl["spec"] =
          without(tmpl["spec"], {"nodeSelector", "affinity", "tolerations", "schedulingGates"});
      for (const char* list : {"containers", "initContainers"})
        if (member(tmpl, "spec").contains(list))
          for (auto& container : tmpl["spec"][list])
            container = without(container, {"resources"});
      if (tmpl.contains("metadata"))
        tmpl["metadata"] = without(tmpl["metadata"], {"labels", "annotations"});
      return tmpl;
    };
    if (fixed(member(spec, "template")) != fixed(member(was, "template")))
      out.invalid(spec_path / "template", member(spec, "template"), immutable_text);
  } else {
    check_same(spec, was, "template", spec_path, out);
  }
}

void check_cron_job(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  // What is stored stays writable, also when its zone has left the database.
  auto is_new = [&](const char* key) {
    return !old || member(member(*old, "spec"), key) != member(spec, key);
  };
  if (auto name = text_of(member(tree, "metadata"), "name"); name.size() > 52)
    out.invalid(field_path{"metadata.name"}, name, "must be no more than 52 characters");
  auto schedule = text_of(spec, "schedule");
  if (schedule.empty())
    out.required(spec_path / "schedule");
  else if (schedule.find("TZ=") != std::string::npos)
    out.invalid(spec_path / "schedule", schedule,
                "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
  else if (auto why = cron_schedule(schedule); !why.empty() && is_new("schedule"))
    out.invalid(spec_path / "schedule", schedule, why);
  for (const char* key :
       {"startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"})
    check_at_least(spec, key, 0, spec_path, out);
  if (const auto& zone = member(spec, "timeZone"); zone == json(""))
    out.invalid(spec_path / "timeZone", zone, "timeZone must be nil or non-empty string");
  else if (zone == json("Local"))
    out.invalid(spec_path / "timeZone", zone,
                "timeZone must be an explicit time zone as defined in "
                "https://www.iana.org/time-zones");
  else if (zone.is_string() && is_new("timeZone"))
    if (auto known = batch::check_zone(zone.get<std::string>()); !known)
      out.invalid(spec_path / "timeZone", zone, known.error().message);
  const auto& job = member(member(spec, "jobTemplate"), "spec");
  check_job_template(job, spec_path / "jobTemplate" / "spec", out);
  if (is_new("jobTemplate"))
    check_success_policy(job, spec_path / "jobTemplate" / "spec", out);
  if (member(job, "manualSelector") == json(true))
    out.not_supported(spec_path / "jobTemplate" / "spec" / "manualSelector", true,
                      std::array<std::string_view, 2>{"nil", "false"});
}

} // namespace troupe::rules

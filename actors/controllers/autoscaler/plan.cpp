#include "actors/controllers/autoscaler/plan.hpp"

#include "actors/controllers/autoscaler/replicas.hpp"
#include "config/api/quantity.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <span>

namespace troupe::autoscaler {
namespace {

using nlohmann::json;
using event_kind = control::emit::kind;

constexpr std::size_t most_told = 8; // Events about single metrics, in one round

std::string title_of(const metric& m) {
  if (m.of_resource())
    return m.name + (m.container.empty() ? "" : " container") + " resource"
           + (m.at == metric::aim::utilization ? " utilization (percentage of request)" : "");
  return (m.type == "Object" ? m.described.kind : m.member) + " metric " + m.name;
}

std::string failed_to_get(const metric& m) {
  if (!m.of_resource())
    return "unable to get " + std::string{m.type == "External" ? "external " : ""} + "metric "
           + m.name + ": ";
  return "failed to get " + m.name
         + (m.at == metric::aim::utilization ? " utilization: " : " usage: ");
}

json status_of(const metric& m, const proposal& p) {
  auto source = json::parse(m.source);
  source.erase("target");
  auto milli = static_cast<std::int64_t>(std::clamp(p.current, -9e18, 9e18));
  source["current"][m.at == metric::aim::value ? "value" : "averageValue"] =
    api::quantity::of_milli(milli).text();
  if (p.utilization)
    source["current"]["averageUtilization"] = *p.utilization;
  return {{"type", m.type}, {m.member, std::move(source)}};
}

class planner {
public:
  planner(const observed& o, sources& from)
      : o_(o), from_(from), status_(json::parse(o.hpa.status.empty() ? "{}" : o.hpa.status)) {
    out_.past = o.past;
  }

  outcome run() && {
    auto before = status_;
    if (o_.hpa.meta.generation != 0)
      status_["observedGeneration"] = o_.hpa.meta.generation;
    if (auto target = from_.scale_of(o_.hpa.meta.ns, o_.hpa.target))
      steer(*target);
    else
      fail("AbleToScale", {"FailedGetScale", target.error().message},
           "the HPA controller was unable to get the target's current scale: ");
    stamp_conditions(before.value("conditions", json::array()));
    for (const auto& [field, value] : status_.items())
      if (value != before.value(field, json{})) {
        out_.todo.push_back(control::patch{control::at(autoscalers, o_.hpa.meta),
                                           json{{"status", status_}}.dump(), "status"});
        break;
      }
    return std::move(out_);
  }

private:
  struct wish {
    std::int64_t replicas = 0;
    std::string because;
  };

  void say(event_kind what, const remark& r) {
    out_.todo.push_back(control::emit{control::at(autoscalers, o_.hpa.meta), "autoscaling/v2",
                                      "HorizontalPodAutoscaler", what, r.why, r.message});
  }

  void set(const char* type, bool holds, const remark& r) {
    json made{{"type", type},
              {"status", holds ? "True" : "False"},
              {"reason", r.why},
              {"message", r.message}};
    for (auto& c : status_["conditions"])
      if (c.value("type", "") == type)
        return c.swap(made);
    status_["conditions"].push_back(std::move(made));
  }

  void stamp_conditions(json before) {
    for (auto& c : status_["conditions"]) {
      c["lastTransitionTime"] = api::format_time(o_.now);
      for (auto& old : before)
        if (old["type"] == c["type"] && old["status"] == c["status"])
          c["lastTransitionTime"] = old["lastTransitionTime"];
    }
  }

  std::nullopt_t fail(const char* condition, const remark& r, const std::string& preface = {}) {
    say(event_kind::warning, r);
    set(condition, false, {r.why, preface + r.message});
    return std::nullopt;
  }

  void steer(const scale& target) {
    set("AbleToScale", true,
        {"SucceededGetScale", "the HPA controller was able to get the target's current scale"});
    status_["currentReplicas"] = target.replicas == 0 ? json{} : json(target.replicas);
    status_["currentMetrics"] = nullptr;
    if (auto pods = api::parse_label_selector(target.selector); pods && !pods->everything())
      out_.pods = std::make_shared<const api::label_selector>(std::move(*pods));
    auto wanted = decide(target);
    if (wanted && (wanted->replicas == target.replicas || resize(target, *wanted)))
      status_["desiredReplicas"] = wanted->replicas;
  }

  bool resize(const scale& target, const wish& to) {
    auto count = std::to_string(to.replicas);
    auto said = "New size: " + count + "; reason: " + to.because;
    if (auto done = from_.resize(target, to.replicas); !done) {
      const auto& why = done.error().message;
      say(event_kind::warning, {"FailedRescale", said + "; error: " + why});
      set(
        "AbleToScale", false,
        {"FailedUpdateScale", "the HPA controller was unable to update the target scale: " + why});
      return false;
    }
    say(event_kind::normal, {"SuccessfulRescale", said});
    set("AbleToScale", true,
        {"SucceededRescale", "the HPA controller was able to update the target scale to " + count});
    status_["lastScaleTime"] = api::format_time(o_.now);
    out_.past.changed.push_back({o_.steady, to.replicas - target.replicas});
    return true;
  }

  /// Nothing: it cannot be said, and the conditions tell why.
  std::optional<wish> decide(const scale& target) {
    const auto& hpa = o_.hpa;
    if (target.replicas == 0) {
      set("ScalingActive", false,
          {"ScalingDisabled", "scaling is disabled since the replica count of the target is zero"});
      return wish{};
    }
    if (target.replicas > hpa.most)
      return wish{hpa.most, "Current number of replicas above Spec.MaxReplicas"};
    if (target.replicas < hpa.least)
      return wish{hpa.least, "Current number of replicas below Spec.MinReplicas"};
    auto w = workload_of(target);
    auto asked = w ? largest_proposal(target, *w) : std::nullopt;
    if (!asked)
      return std::nullopt;
    set("ScalingActive", true,
        {"ValidMetricFound",
         "the HPA was able to successfully calculate a replica count from " + asked->because});
    auto next =
      moderate(hpa, target.replicas, asked->replicas, out_.past, o_.steady, o_.down_window);
    set("AbleToScale", true, next.stabilized);
    set("ScalingLimited", next.is_limited, next.limited);
    return wish{next.replicas, next.replicas > target.replicas ? asked->because + " above target"
                                                               : "All metrics below target"};
  }

  std::optional<workload> workload_of(const scale& target) {
    if (!out_.pods)
      return fail("ScalingActive",
                  {"InvalidSelector", target.selector.empty()
                                        ? "the HPA target's scale is missing a selector"
                                        : "the HPA target's selector is none: " + target.selector});
    auto pods = from_.pods_of(target);
    if (!pods)
      return fail("ScalingActive", {"FailedComputeMetricsReplicas", pods.error().message},
                  "unable to get pods while calculating replica count: ");
    std::string rivals;
    for (const auto& other : o_.others)
      if (std::ranges::any_of(*pods, [&](const pod& p) { return other.second->matches(p.labels); }))
        rivals += ' ' + other.first;
    if (!rivals.empty())
      return fail("ScalingActive", {"AmbiguousSelector", "pods by selector " + target.selector
                                                           + " are controlled by multiple HPAs: ["
                                                           + o_.hpa.meta.name + rivals + ']'});
    return workload{target.replicas,     target.running,        std::move(*pods),
                    o_.hpa.up.tolerance, o_.hpa.down.tolerance, o_.now};
  }

  result<proposal> proposal_of(const metric& m, const scale& target, const workload& w) {
    if (m.target <= 0)
      return trouble("it has no target");
    OR_RETURN(auto values, from_.values_of(m, target));
    return m.of_resource() || m.type == "Pods" ? propose(m, values, w)
                                               : propose(m, values.begin()->second.value, w);
  }

  /// While a metric cannot be read the others may add replicas, but take none away.
  std::optional<wish> largest_proposal(const scale& target, const workload& w) {
    std::optional<wish> largest;
    std::vector<remark> failed;
    const auto& all = o_.hpa.metrics;
    if (all.size() > most_metrics) {
      failed.push_back({"TooManyMetrics", "only the first " + std::to_string(most_metrics) + " of "
                                            + std::to_string(all.size())
                                            + " metrics are read; remove the others"});
      say(event_kind::warning, failed.back());
    }
    for (const auto& m : std::span{all}.first(std::min(all.size(), most_metrics))) {
      auto p = proposal_of(m, target, w);
      status_["currentMetrics"].push_back(p ? status_of(m, *p) : json{{"type", ""}});
      if (!p) {
        failed.push_back({"FailedGet" + m.type + "Metric", failed_to_get(m) + p.error().message});
        if (failed.size() <= most_told)
          say(event_kind::warning, failed.back());
      } else if (!largest || p->replicas > largest->replicas) {
        largest = wish{p->replicas, title_of(m)};
      }
    }
    if (failed.empty() || (largest && largest->replicas >= target.replicas))
      return largest;
    const auto& first = failed.front();
    set("ScalingActive", false,
        {first.why, "the HPA was unable to compute the replica count: " + first.message});
    say(event_kind::warning,
        {"FailedComputeMetricsReplicas",
         "invalid metrics (" + std::to_string(failed.size()) + " invalid out of "
           + std::to_string(o_.hpa.metrics.size()) + "), first error is: " + first.message});
    return std::nullopt;
  }

  const observed& o_;
  sources& from_;
  json status_; // null: the field goes
  outcome out_;
};

} // namespace

outcome plan(const observed& o, sources& from) { return planner{o, from}.run(); }

} // namespace troupe::autoscaler

// Evicting a pod: a delete that asks the pod's disruption budget first. The pod goes and the budget
// shrinks in one transaction, so that evictions at once never take more than there is. What a
// budget allows is counted by actors/controllers/disruption.
#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/body.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/configured.hpp"
#include "actors/api/pipeline/dry_run.hpp"
#include "actors/api/pipeline/remove.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/indexes.hpp"
#include "config/api/peek.hpp"
#include "config/api/selector.hpp"
#include "store/base/filing.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

using rules::member;
using rules::number_of;
using rules::text_of;

// Evictions that the controller has not taken note of yet. (Kubernetes: MaxDisruptedPodSize)
constexpr std::size_t most_disrupted = 2000;
constexpr std::uint32_t soon = 10; // seconds: the controller will have counted

const json* condition_of(const json& tree, std::string_view type) {
  const auto& all = member(member(tree, "status"), "conditions");
  auto at =
    std::find_if(all.begin(), all.end(), [&](const json& c) { return text_of(c, "type") == type; });
  return at == all.end() ? nullptr : &*at;
}

/// A pod whose going disturbs nobody: it does not run, or it is already going.
bool free_to_go(const json& pod) {
  auto phase = text_of(member(pod, "status"), "phase");
  return phase == "Succeeded" || phase == "Failed" || phase == "Pending"
         || member(pod, "metadata").contains("deletionTimestamp");
}

bool is_ready(const json& pod) {
  const auto* ready = condition_of(pod, "Ready");
  return ready && text_of(*ready, "status") == "True";
}

struct budget {
  store::record_ptr record;
  json tree; // with its managedFields

  std::string name() const { return text_of(member(tree, "metadata"), "name"); }
  std::int64_t count(std::string_view key) const {
    return number_of(member(tree, "status"), key).value_or(0);
  }
};

/// A budget is filed under one label that it requires, or under the empty key.
std::vector<std::string> budget_terms(std::string_view body) {
  auto tree = read_tree(api::peek_raw(body, {"spec", "selector"}).value_or("null"));
  auto required = api::required_keys({}, api::label_selector_of(tree).value_or({}));
  return required.empty() ? std::vector<std::string>(1) : std::move(required.front());
}

/// The budgets of the namespace that select the pod.
std::vector<budget> budgets_of(const context& c, const store::record_ptr& pod) {
  std::vector<budget> out;
  auto labels = api::peek_strings(pod->value, {"metadata", "labels"});
  std::vector<std::string> terms(1);
  for (const auto& [label, value] : labels)
    terms.push_back(api::label_key({}, label, value));
  const store::filing by{prefix_of("policy", "poddisruptionbudgets", c.request.ns), "by selector",
                         budget_terms};
  store::scan_filed(c.view, by, terms, [&](const store::record_ptr& record) {
    auto tree = read_tree(record->value);
    auto selector = api::label_selector_of(member(member(tree, "spec"), "selector"));
    if (selector && selector->matches(labels))
      out.push_back({record, std::move(tree)});
    return true;
  });
  return out;
}

failure refused(const budget& b, const std::string& why, std::uint32_t again_after = 0) {
  failure out{.reason = reason::too_many_requests,
              .message = "Cannot evict pod as it would violate the pod's disruption budget.",
              .retry_after_seconds = again_after};
  out.causes.push_back({.field = {},
                        .type = "DisruptionBudget",
                        .message = "The disruption budget " + b.name() + " " + why});
  return out;
}

std::string why_none(const budget& b) {
  const auto* said = condition_of(b.tree, "DisruptionAllowed");
  if (said && text_of(*said, "reason") == "SyncFailed") // its numbers are of before
    return "does not allow evicting pods currently because it failed sync: "
           + text_of(*said, "message");
  auto healthy = b.count("currentHealthy");
  auto wanted = b.count("desiredHealthy");
  if (healthy > wanted)
    return "does not allow evicting pods currently";
  return "needs " + std::to_string(wanted) + " healthy pods and has " + std::to_string(healthy)
         + " currently";
}

/// A pod that is not ready is no loss where the others suffice, or where the budget says so.
bool spares_unhealthy(const budget& b) {
  auto wanted = b.count("desiredHealthy");
  return text_of(member(b.tree, "spec"), "unhealthyPodEvictionPolicy") == "AlwaysAllow"
         || (wanted > 0 && b.count("currentHealthy") >= wanted);
}

/// Whether a disruption may be taken from the budget.
result<void> check(const context& c, const budget& b) {
  if (b.count("observedGeneration")
      < number_of(member(b.tree, "metadata"), "generation").value_or(0))
    return refused(b, "is still being processed by the server.", soon);
  if (member(member(b.tree, "status"), "disruptedPods").size() > most_disrupted) {
    auto out = forbidden(c, c.request.name,
                         "too many evictions are not confirmed by the disruption controller");
    out.causes = refused(b, "has too many pending evictions").causes;
    return out;
  }
  if (b.count("disruptionsAllowed") <= 0)
    return refused(b, why_none(b));
  return {};
}

void take_one(budget& b, const std::string& pod, instant now) {
  auto& status = b.tree["status"];
  auto left = b.count("disruptionsAllowed") - 1;
  status["disruptionsAllowed"] = left;
  status["disruptedPods"][pod] = api::format_time(now);
  if (left == 0)
    set_condition(b.tree,
                  {{"type", "DisruptionAllowed"},
                   {"status", "False"},
                   {"reason", "InsufficientPods"},
                   {"message", ""},
                   {"observedGeneration", b.count("observedGeneration")}},
                  now);
}

/// Asks the pod's budget, if it has one, and takes from it. Fails with too_many_requests.
result<void> charge(context& c, const found& pod, store::transaction& tx) {
  if (free_to_go(pod.tree))
    return {};
  auto budgets = budgets_of(c, pod.record);
  if (budgets.empty())
    return {};
  if (budgets.size() > 1)
    return failure{.reason = reason::internal,
                   .message = "This pod has more than one PodDisruptionBudget, which the eviction "
                              "subresource does not support."};
  auto& b = budgets.front();
  std::string key{b.record->key};
  tx.when.push_back(store::unchanged(*b.record));
  c.contended = key;
  if (!is_ready(pod.tree) && spares_unhealthy(b))
    return {};
  CHECK_RETURN(check(c, b));
  take_one(b, c.request.name, c.env.now);
  tx.then.push_back(
    {.what = store::operation::kind::put, .key = key, .value = api::encode(b.tree)});
  return {};
}

/// The DeleteOptions inside an Eviction.
result<api::options> options_in(context& c) {
  OR_RETURN(auto tree, parse_body(c, nullptr));
  auto kind = text_of(tree, "kind"); // who says none means the one that is expected here
  if (!tree.is_object() || (!kind.empty() && kind != "Eviction"))
    return bad_request("the object provided is unrecognized (must be of type Eviction)");
  if (text_of(member(tree, "metadata"), "name") != c.request.name)
    return bad_request("name in URL does not match name in Eviction object");
  tree["apiVersion"] = "policy/v1";
  tree["kind"] = "Eviction";
  CHECK_RETURN(admit_sent(c, admission::operation::create, &tree, nullptr));
  return merge_delete_options(c, c.request.options, member(tree, "deleteOptions"));
}

} // namespace

result<step> evict_pod(context& c) {
  OR_RETURN(auto options, options_in(c));
  OR_RETURN(auto pod, fetch(c, c.request.ns, c.request.name));
  auto going = pod;
  set_condition(going.tree, // a Job counts it as a disruption, not as a failure
                {{"type", "DisruptionTarget"},
                 {"status", "True"},
                 {"reason", "EvictionByEvictionAPI"},
                 {"message", "Eviction API: evicting"}},
                c.env.now);
  store::transaction tx;
  CHECK_RETURN(plan_removal(c, going, options, tx));
  CHECK_RETURN(charge(c, pod, tx));
  tx.fence = c.request.fence;
  tx.cause = c.request.cause;
  auto done = api::status_success(c.request, {});
  done.code = 201;
  done.body =
    share(R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success","code":201})");
  auto stale = scope_ended(c);
  auto answer = [done, stale](const store::outcome& o) -> std::optional<api::response> {
    if (o.what == store::outcome::status::predicate_failed)
      return std::nullopt;
    auto out = o.what == store::outcome::status::stale_term ? stale : done;
    out.version = o.first;
    return out;
  };
  step out = write{std::move(tx), std::move(answer), c.contended};
  if (options.dry_run != c.request.options.dry_run) // a webhook made a dry run of it
    return as_dry_run(std::move(out));
  return out;
}

} // namespace troupe::pipeline

#include "actors/controllers/affinity_eviction/plan.hpp"

#include "actors/controllers/disrupted.hpp"
#include "actors/controllers/node_terms.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::affinity_eviction {
namespace {

using nlohmann::json;

constexpr std::string_view lasting = "requiredDuringSchedulingRequiredDuringExecution";

bool in_namespaces(const observed& o, const views::pod_term& term, const std::string& ns) {
  if (std::find(term.namespaces.begin(), term.namespaces.end(), ns) != term.namespaces.end())
    return true;
  if (term.namespaces.empty() && term.namespace_selector.nothing)
    return ns == o.rules.meta.ns;
  const auto* labels = o.namespace_labels(ns);
  return labels != nullptr && term.namespace_selector.matches(*labels);
}

/// Whether a pod that the term means runs in this one's domain; itself counts if `itself`.
bool is_near(const observed& o, const views::pod_term& term, bool itself) {
  auto domain = o.node.labels.find(term.topology);
  if (domain == o.node.labels.end())
    return false;
  auto all = o.neighbours(term);
  return std::any_of(all.begin(), all.end(), [&](const neighbour& n) {
    return (itself || n.uid != o.rules.meta.uid) && n.domain == domain->second
           && term.selector.matches(n.labels) && in_namespaces(o, term, n.ns);
  });
}

} // namespace

std::optional<views::pod_demand> lasting_rules(const api::object& pod) {
  std::string_view body = *pod.body;
  if (body.find(lasting) == body.npos)
    return std::nullopt;
  auto tree = json::parse(body, nullptr, false);
  auto affinity = tree.value("/spec/affinity"_json_pointer, json::object());
  bool any = false;
  for (auto& [kind, rules] : affinity.items()) {
    json kept = json::object();
    if (rules.is_object() && rules.contains(lasting)) {
      kept[std::string{lasting}] = rules[std::string{lasting}];
      any = true;
    }
    rules = std::move(kept);
  }
  if (!any) // the words stand somewhere else
    return std::nullopt;
  tree["spec"]["affinity"] = std::move(affinity);
  auto only = pod;
  only.body = share(tree.dump());
  auto out = views::pod_demand::from(only);
  return out ? std::optional{std::move(*out)} : std::nullopt;
}

bool holds(const observed& o) {
  const auto& r = o.rules;
  control::check_pod_terms(r);
  if (r.has_node_terms
      && std::none_of(r.node_terms.begin(), r.node_terms.end(),
                      [&](const auto& t) { return control::node_meets(t, o.node); }))
    return false;
  return std::all_of(r.affinity.begin(), r.affinity.end(),
                     [&](const auto& t) { return is_near(o, t, true); })
         && std::none_of(r.anti_affinity.begin(), r.anti_affinity.end(),
                         [&](const auto& t) { return is_near(o, t, false); });
}

control::actions plan(const observed& o) {
  if (o.rules.meta.deleted || o.rules.ended || holds(o))
    return {};
  if (o.broken_for < patience)
    return {control::again{patience - o.broken_for}};
  auto pod = control::at(control::of::pods, o.rules.meta);
  return {control::disrupted(pod, "DeletionByAffinity",
                             "a required affinity does not hold any more", o.now),
          control::remove{.at = pod},
          control::emit{.about = pod,
                        .api_version = "v1",
                        .object_kind = "Pod",
                        .what = control::emit::kind::normal,
                        .reason = "AffinityEviction",
                        .message = "Deleting the pod: its required affinity does not hold on node "
                                   + o.node.name + " any more"}};
}

} // namespace troupe::affinity_eviction

#include "actors/controllers/daemon_set/observed.hpp"

#include "actors/controllers/node_terms.hpp"
#include "config/api/views/read_share.hpp"

#include <nlohmann/json.hpp>

namespace troupe::daemon_set {
namespace {

using nlohmann::json;

/// For ever, also where the template tolerates the same for some seconds only.
void tolerate(json& spec, const std::string& state, const char* effect) {
  json wanted{{"key", "node.kubernetes.io/" + state}, {"operator", "Exists"}, {"effect", effect}};
  for (auto& given : spec["tolerations"]) {
    auto lasting = given;
    lasting.erase("tolerationSeconds");
    if (lasting == wanted) {
      given = wanted;
      return;
    }
  }
  spec["tolerations"].push_back(wanted);
}

std::string with_tolerations(const std::string& pod_template) {
  auto tree = json::parse(pod_template);
  auto& spec = tree["spec"];
  for (const auto* state : {"not-ready", "unreachable"})
    tolerate(spec, state, "NoExecute");
  for (const auto* state : {"disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"})
    tolerate(spec, state, "NoSchedule");
  if (spec.value("hostNetwork", false))
    tolerate(spec, "network-unavailable", "NoSchedule");
  return tree.dump();
}

bool asks_for(const views::pod_demand& pod, const api::metadata& node) {
  return (pod.node.empty() || pod.node == node.name)
         && std::includes(node.labels.begin(), node.labels.end(), pod.node_selector.begin(),
                          pod.node_selector.end())
         && (!pod.has_node_terms
             || std::any_of(pod.node_terms.begin(), pod.node_terms.end(),
                            [&](const auto& term) { return control::node_meets(term, node); }));
}

} // namespace

result<view> view::from(const api::object& o) {
  OR_RETURN(auto common, revised_set::from(o));
  view out{std::move(common)};
  out.tolerant_template = with_tolerations(out.pod_template);
  OR_RETURN(out.demand,
            views::pod_demand::from({.body = share(std::string{out.tolerant_template})}));
  OR_RETURN(auto root, views::reader::of(o));
  auto rolling = root["spec"]["updateStrategy"]["rollingUpdate"];
  out.max_unavailable = views::read_share(rolling["maxUnavailable"], out.max_unavailable);
  if (out.rolls)
    out.max_surge = views::read_share(rolling["maxSurge"], out.max_surge);
  return out;
}

fit view::fit_of(const views::node& node) const {
  auto repelled = [&](std::string_view effect) {
    return std::any_of(node.taints.begin(), node.taints.end(), [&](const auto& taint) {
      return taint.effect == effect
             && std::none_of(demand.tolerations.begin(), demand.tolerations.end(),
                             [&](const auto& t) { return t.tolerates(taint); });
    });
  };
  if (!asks_for(demand, node.meta) || repelled("NoExecute"))
    return fit::none;
  return repelled("NoSchedule") ? fit::stays : fit::belongs;
}

result<daemon> daemon::from(const api::object& o) {
  OR_RETURN(auto common, views::pod::from(o));
  daemon out{std::move(common)};
  out.target = out.node;
  if (!out.target.empty())
    return out;
  OR_RETURN(auto asked, views::pod_demand::from(o));
  for (const auto& term : asked.node_terms)
    for (const auto& field : term.fields)
      if (field.what == api::label_requirement::test::in && field.values.size() == 1)
        out.target = field.values.front();
  return out;
}

} // namespace troupe::daemon_set

// Victims among pods.
#include "actors/chaos/run/victims.hpp"
#include "config/base/process_names.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::chaos {
namespace {

using nlohmann::json;

/// Empty if there is no text.
std::string text_at(const json& tree, const char* path) {
  const json::json_pointer place{path};
  return tree.contains(place) && tree.at(place).is_string() ? tree.at(place).get<std::string>()
                                                            : "";
}

const json& list_at(const json& tree, const char* path) {
  static const auto none = json::array();
  const json::json_pointer place{path};
  return tree.contains(place) && tree.at(place).is_array() ? tree.at(place) : none;
}

/// `workload` is KIND/NAME.
bool belongs(const json& pod, const std::string& workload) {
  const auto hash = "-" + text_at(pod, "/metadata/labels/pod-template-hash");
  auto is_it = [&](const json& owner) {
    const auto kind = text_at(owner, "/kind");
    const auto name = text_at(owner, "/name");
    if (kind == "ReplicaSet")
      return workload == "replicaset/" + name || workload + hash == "deployment/" + name;
    return (kind == "StatefulSet" && workload == "statefulset/" + name)
           || (kind == "DaemonSet" && workload == "daemonset/" + name);
  };
  return workload == "pod/" + text_at(pod, "/metadata/name")
         || std::ranges::any_of(list_at(pod, "/metadata/ownerReferences"), is_it);
}

/// The Deployment, StatefulSet or DaemonSet above it, as KIND/NAME; empty: it has none.
std::string rolled_with(const json& pod) {
  const auto hash = "-" + text_at(pod, "/metadata/labels/pod-template-hash");
  for (const auto& owner : list_at(pod, "/metadata/ownerReferences")) {
    const auto kind = text_at(owner, "/kind");
    const auto name = text_at(owner, "/name");
    if (kind == "ReplicaSet" && name.ends_with(hash))
      return "deployment/" + name.substr(0, name.size() - hash.size());
    if (kind == "StatefulSet" || kind == "DaemonSet")
      return (kind == "DaemonSet" ? "daemonset/" : "statefulset/") + name;
  }
  return {};
}

/// The named container runs, or without a name the first, and its node can kill it.
bool can_be_killed(const json& pod, const fault& f, const picture& now) {
  const auto* node = now.find(f.process);
  const auto name = f.container.empty() ? text_at(pod, "/spec/containers/0/name") : f.container;
  return node != nullptr && node->silent.empty() && std::ranges::count(node->lacks, f.kind) == 0
         && std::ranges::any_of(list_at(pod, "/status/containerStatuses"), [&](const json& one) {
              return text_at(one, "/name") == name
                     && one.contains(json::json_pointer{"/state/running"});
            });
}

} // namespace

result<victims> choose_pod(const picture& now, const fault_rule& rule, const planned_fault& planned,
                           std::string_view list, const std::vector<std::string>& workloads) {
  const auto tree = json::parse(list, nullptr, false);
  victims out;
  for (const auto& pod : list_at(tree, "/items")) {
    auto f = rule.like;
    const auto node = text_at(pod, "/spec/nodeName");
    const auto* namesake = now.find(node);
    f.process = process_of_node(node, namesake != nullptr && namesake->master);
    f.ns = text_at(pod, "/metadata/namespace");
    f.pod = text_at(pod, "/metadata/name");
    if (f.kind == fault_kind::roll_workload)
      f.workload = rolled_with(pod);
    if (text_at(pod, "/status/phase") != "Running"
        || !text_at(pod, "/metadata/deletionTimestamp").empty()
        || (!workloads.empty()
            && std::ranges::none_of(workloads, [&](const auto& one) { return belongs(pod, one); }))
        || (f.kind == fault_kind::roll_workload && f.workload.empty())
        || (f.kind == fault_kind::kill_container && !can_be_killed(pod, f, now)))
      continue;
    if (out.faults.empty()
        || rank_of(planned.draw, f.pod) < rank_of(planned.draw, out.faults[0].pod))
      out.faults = {std::move(f)};
  }
  if (out.faults.empty())
    return failure{.reason = reason::conflict,
                   .message = rule.like.kind == fault_kind::delete_pod ? "no such pod runs"
                              : rule.like.kind == fault_kind::roll_workload
                                ? "no such pod of a Deployment, StatefulSet or DaemonSet runs"
                                : "no such container runs on a node that answers"};
  return out;
}

} // namespace troupe::chaos

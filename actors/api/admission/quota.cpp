#include "actors/api/admission/quota.hpp"

#include "actors/api/admission/parts.hpp"
#include "actors/api/rules/defaults.hpp"
#include "config/api/object.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace troupe::admission {
namespace {

const api::quantity one = api::quantity::of(1);
constexpr std::string_view requests = "requests.";
constexpr std::string_view of_class = ".storageclass.storage.k8s.io/";
constexpr std::array<std::string_view, 6> compute{
  "cpu",          "memory",          "ephemeral-storage",
  "requests.cpu", "requests.memory", "requests.ephemeral-storage"};

bool is(const counted_kind& of, std::string_view plural) {
  return of.group.empty() && of.plural == plural;
}

bool huge(std::string_view name) { return name.starts_with("hugepages-"); }
bool extended(std::string_view name) {
  return name.find('/') != name.npos && name.find("kubernetes.io/") == name.npos;
}

bool pod_resource(std::string_view name) {
  if (name == "pods" || name.starts_with("limits.") || huge(name)
      || std::find(compute.begin(), compute.end(), name) != compute.end())
    return true;
  if (!name.starts_with(requests))
    return false;
  name.remove_prefix(requests.size());
  return huge(name) || extended(name);
}

/// What requests and limits count as.
amounts compute_usage(const amounts& asked, const amounts& limited) {
  amounts out{{"pods", one}};
  for (const auto& [name, amount] : asked) {
    if (name == "cpu" || name == "memory" || name == "ephemeral-storage" || huge(name))
      out[name] = amount;
    if (out.contains(name) || extended(name))
      out[std::string{requests} + name] = amount;
  }
  for (const char* name : {"cpu", "memory", "ephemeral-storage"})
    if (auto at = limited.find(name); at != limited.end())
      out["limits." + at->first] = at->second;
  return out;
}

/// Whether a pod still takes of what it asked for.
bool running(const json& pod, instant now) {
  auto phase = text_of(member(pod, "status"), "phase");
  if (phase == "Succeeded" || phase == "Failed")
    return false;
  return now <= charged_until(pod);
}

amounts of_service(const json& service) {
  amounts out{{"services", one}};
  const auto& spec = member(service, "spec");
  auto type = text_of(spec, "type");
  const auto& ports = member(spec, "ports");
  auto all = static_cast<std::int64_t>(ports.size());
  if (type == "NodePort")
    out["services.nodeports"] = api::quantity::of(all);
  if (type == "LoadBalancer") {
    out["services.loadbalancers"] = one;
    if (member(spec, "allocateLoadBalancerNodePorts") == json(false))
      all = std::count_if(ports.begin(), ports.end(), [](const json& p) {
        return rules::number_of(p, "nodePort").value_or(0) != 0;
      });
    out["services.nodeports"] = api::quantity::of(all);
  }
  return out;
}

amounts of_claim(const json& claim) {
  amounts out{{"persistentvolumeclaims", one}};
  const auto& spec = member(claim, "spec");
  auto storage = amounts_of(member(member(spec, "resources"), "requests"));
  auto at = storage.find("storage");
  if (at != storage.end())
    out["requests.storage"] = at->second;
  if (auto name = text_of(spec, "storageClassName"); !name.empty()) {
    auto start = name + std::string{of_class};
    out[start + "persistentvolumeclaims"] = one;
    if (at != storage.end())
      out[start + "requests.storage"] = at->second;
  }
  return out;
}

bool crosses_namespaces(const json& pod) {
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    const auto& affinity = member(member(member(pod, "spec"), "affinity"), kind);
    for (const char* list : {"requiredDuringSchedulingIgnoredDuringExecution",
                             "preferredDuringSchedulingIgnoredDuringExecution"})
      for (const auto& entry : member(affinity, list)) {
        const auto& term = entry.contains("podAffinityTerm") ? entry["podAffinityTerm"] : entry;
        if (!member(term, "namespaces").empty() || member(term, "namespaceSelector").is_object())
          return true;
      }
  }
  return false;
}

/// One condition of a quota: a scope, or an entry of its scopeSelector.
bool holds(const json& pod, const std::string& scope, const std::string& op, const json& values) {
  const auto& spec = member(pod, "spec");
  auto terminating = rules::number_of(spec, "activeDeadlineSeconds").value_or(-1) >= 0;
  if (scope == "Terminating")
    return terminating;
  if (scope == "NotTerminating")
    return !terminating;
  if (scope == "BestEffort" || scope == "NotBestEffort")
    return (std::string_view{rules::qos_class(spec)} == "BestEffort") == (scope == "BestEffort");
  if (scope == "CrossNamespacePodAffinity")
    return crosses_namespaces(pod);
  if (scope != "PriorityClass")
    return false;
  auto name = text_of(spec, "priorityClassName");
  auto listed = std::find(values.begin(), values.end(), json(name)) != values.end();
  if (op == "In")
    return !name.empty() && listed;
  if (op == "NotIn")
    return name.empty() || !listed;
  return (op == "DoesNotExist") == name.empty();
}

} // namespace

std::optional<counted_kind> counted_by(std::string_view name) {
  for (std::string_view plain :
       {"configmaps", "secrets", "replicationcontrollers", "resourcequotas"})
    if (name == plain)
      return counted_kind{"", plain};
  if (!name.starts_with("count/"))
    return std::nullopt;
  name.remove_prefix(6);
  auto dot = name.find('.');
  if (dot == name.npos)
    return counted_kind{"", name};
  return counted_kind{name.substr(dot + 1), name.substr(0, dot)};
}

instant charged_until(const json& pod) {
  const auto& meta = member(pod, "metadata");
  auto ends = api::parse_time(text_of(meta, "deletionTimestamp"));
  auto grace = rules::number_of(meta, "deletionGracePeriodSeconds");
  return ends && grace ? *ends + std::chrono::seconds{*grace} : instant::max();
}

std::string count_name(const counted_kind& of) {
  return "count/" + std::string{of.plural} + (of.group.empty() ? "" : "." + std::string{of.group});
}

bool counts(const counted_kind& of, std::string_view name) {
  if (auto kind = counted_by(name))
    return kind->group == of.group && kind->plural == of.plural;
  if (is(of, "pods"))
    return pod_resource(name);
  if (is(of, "services"))
    return name == "services" || name.starts_with("services.");
  if (is(of, "persistentvolumeclaims"))
    return name == "persistentvolumeclaims" || name == "requests.storage"
           || name.find(of_class) != name.npos;
  return false;
}

amounts usage_of(const counted_kind& of, const json& object, instant now) {
  amounts out;
  if (is(of, "services"))
    out = of_service(object);
  if (is(of, "persistentvolumeclaims"))
    out = of_claim(object);
  if (is(of, "pods") && running(object, now))
    out = compute_usage(held_amounts(object, "requests"), held_amounts(object, "limits"));
  out[count_name(of)] = one;
  if (of.group.empty())
    for (const char* plain : {"configmaps", "secrets", "replicationcontrollers", "resourcequotas"})
      if (of.plural == plain)
        out[plain] = one;
  return out;
}

bool in_scope(const json& quota, const counted_kind& of, const json& object) {
  const auto& spec = member(quota, "spec");
  const auto& scopes = member(spec, "scopes");
  const auto& selector = member(member(spec, "scopeSelector"), "matchExpressions");
  if (scopes.empty() && selector.empty())
    return true;
  if (!is(of, "pods"))
    return false;
  for (const auto& s : scopes)
    if (!holds(object, s.get<std::string>(), "Exists", json()))
      return false;
  return std::all_of(selector.begin(), selector.end(), [&](const json& e) {
    return holds(object, text_of(e, "scopeName"), text_of(e, "operator"), member(e, "values"));
  });
}

std::string missing_amounts(const json& pod, const std::vector<std::string>& names) {
  constexpr std::array<std::string_view, 6> needed{
    "cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"};
  std::map<std::string, std::set<std::string>> lacking; // by resource, the containers
  const auto& spec = member(pod, "spec");
  for (const char* list : {"containers", "initContainers"})
    for (const auto& c : member(spec, list)) {
      auto has = compute_usage(container_amounts(c, "requests"), container_amounts(c, "limits"));
      for (const auto& name : names)
        if (std::find(needed.begin(), needed.end(), name) != needed.end() && !has.contains(name))
          lacking[name].insert(text_of(c, "name"));
    }
  std::string out;
  for (const auto& [name, containers] : lacking) {
    out += (out.empty() ? "must specify " : "; ") + name + " for: ";
    for (const auto& c : containers)
      out += (c == *containers.begin() ? "" : ",") + c;
  }
  return out;
}

} // namespace troupe::admission

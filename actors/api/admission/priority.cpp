// Priority: a pod's class becomes its number, and there is one default class.
#include "actors/api/admission/parts.hpp"
#include "store/base/filing.hpp"

namespace troupe::admission {
namespace {

constexpr std::string_view group = "scheduling.k8s.io";

struct priority_value {
  std::string name;
  std::int64_t value = 0;
  std::string preemption = "PreemptLowerPriority";
};

std::optional<priority_value> built_in_priority(std::string_view name) {
  if (name == "system-node-critical")
    return priority_value{.name = std::string{name}, .value = 2000001000};
  if (name == "system-cluster-critical")
    return priority_value{.name = std::string{name}, .value = 2000000000};
  return std::nullopt;
}

priority_value priority_of(const json& tree) {
  return {.name = tree.at("metadata").value("name", ""),
          .value = tree.value("value", std::int64_t{0}),
          .preemption = tree.value("preemptionPolicy", "PreemptLowerPriority")};
}

/// One empty term for a class that may be marked as the default.
std::vector<std::string> default_mark(std::string_view body) {
  return std::vector<std::string>(body.find("\"globalDefault\":true") == body.npos ? 0 : 1);
}

/// The class marked as the default, with the predicate that it stays so; of several the lowest.
priority_value default_priority(admission& a) {
  priority_value out;
  store::record_ptr best;
  const store::filing by{prefix_of(group, "priorityclasses"), "by default", default_mark};
  store::scan_filed(a.view, by, std::vector<std::string>(1), [&](const store::record_ptr& record) {
    auto tree = default_mark(record->value).empty() ? json() : read_tree(record->value);
    if (!tree.is_object() || !tree.value("globalDefault", false))
      return true;
    if (auto p = priority_of(tree); !best || p.value < out.value) {
      out = std::move(p);
      best = record;
    }
    return true;
  });
  if (best)
    a.write.when.push_back(store::unchanged(*best));
  return out;
}

/// The priority class that a pod names, or the one marked as the default.
result<priority_value> find_priority(admission& a, const std::string& name) {
  if (name.empty())
    return default_priority(a);
  // the two of the system are always the same, whether their objects are there yet or not
  if (auto known = built_in_priority(name))
    return *known;
  if (auto tree = read_for(a, group, "priorityclasses", {}, name); tree.is_object())
    return priority_of(tree);
  return forbid(a, "no PriorityClass with name " + name + " was found");
}

result<void> set_priority(admission& a) {
  auto* pod = new_pod_spec(a);
  if (!pod)
    return {};
  auto& spec = *pod;
  auto named = spec.value("priorityClassName", "");
  OR_RETURN(auto found, find_priority(a, named));
  if (auto given = spec.find("priority"); given != spec.end() && *given != found.value)
    return forbid(a, "the integer value of priority (" + given->dump()
                       + ") must not be provided in pod spec; priority admission controller "
                         "computed "
                       + std::to_string(found.value) + " from the given PriorityClass name");
  if (auto given = spec.find("preemptionPolicy");
      given != spec.end() && given->is_string() && *given != found.preemption)
    return forbid(a, "the string value of PreemptionPolicy (" + given->get<std::string>()
                       + ") must not be provided in pod spec; priority admission controller "
                         "computed "
                       + found.preemption + " from the given PriorityClass name");
  if (named.empty() && !found.name.empty())
    spec["priorityClassName"] = found.name;
  spec["priority"] = found.value;
  spec["preemptionPolicy"] = found.preemption;
  return {};
}

result<void> one_default_priority(admission& a) {
  if (!a.object || !is_about(a, "priorityclasses", group)
      || !a.object->value("globalDefault", false))
    return {};
  auto name = object_name(a);
  for (const auto& other : list_for(a, group, "priorityclasses")) {
    auto its = other.at("metadata").value("name", "");
    if (its != name && other.value("globalDefault", false))
      return forbid(a, "PriorityClass " + its
                         + " is already marked as default. Only one default can exist");
  }
  return {};
}

} // namespace

admission_plugin priority() {
  return {.name = "Priority", .mutate = set_priority, .validate = one_default_priority};
}

} // namespace troupe::admission

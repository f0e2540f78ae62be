// Volumes and claims; roles and their bindings.
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace troupe::rules {
namespace {

std::optional<api::quantity> amount(const json& map, const char* key) {
  const auto& value = member(map, key);
  if (!value.is_string())
    return std::nullopt;
  auto q = api::quantity::parse(value.get_ref<const std::string&>());
  return q ? std::optional{*q} : std::nullopt;
}

void check_claim_update(const json& tree, json old, field_errors& out) {
  default_volume_claim(old); // it may have been stored with one of two names only
  auto spec = member(tree, "spec");
  auto was = member(old, "spec");
  if (!spec.is_object() || !was.is_object())
    return; // what is missing is reported as such
  auto asked = amount(member(member(spec, "resources"), "requests"), "storage");
  auto had = amount(member(member(was, "resources"), "requests"), "storage");
  auto free_again = text_of(was, "volumeName").empty(); // the binder sets it, once
  if (free_again)
    spec.erase("volumeName");
  if (!was.contains("storageClassName")) // the default class may be set afterwards
    spec.erase("storageClassName");
  for (const char* key : {"resources", "volumeAttributesClassName"})
    spec.erase(key), was.erase(key);
  if (free_again)
    was.erase("volumeName");
  if (spec != was)
    out.forbidden(spec_path, "spec is immutable after creation except resources.requests and "
                             "volumeAttributesClassName for bound claims");
  // A growth that the driver cannot give may be asked for again, smaller.
  auto given = amount(member(member(old, "status"), "capacity"), "storage");
  if (asked && had && *asked < *had && (!given || *asked <= *given))
    out.forbidden(spec_path / "resources" / "requests" / "storage",
                  "field can not be less than status.capacity");
}

} // namespace

void check_volume_claim(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  if (member(spec, "accessModes").empty())
    out.required(spec_path / "accessModes", "at least 1 access mode is required");
  else if (const auto& modes = member(spec, "accessModes");
           modes.size() > 1
           && std::find(modes.begin(), modes.end(), json("ReadWriteOncePod")) != modes.end())
    out.forbidden(spec_path / "accessModes",
                  "may not use ReadWriteOncePod with other access modes");
  const auto& requests = member(member(spec, "resources"), "requests");
  auto at = spec_path / "resources";
  auto storage = amount(requests, "storage");
  if (!storage)
    out.required(at.key("storage"));
  else if (storage->negative() || storage->zero())
    out.invalid(at.key("storage"), requests["storage"], "must be greater than zero");
  check_label_selector(member(spec, "selector"), spec_path / "selector", out);
  check_form(spec, "storageClassName", dns_subdomain, spec_path, out);
  if (old)
    check_claim_update(tree, *old, out);
}

void check_persistent_volume(const json& tree, const json* old, field_errors& out) {
  constexpr const char* plain[] = {"capacity",
                                   "accessModes",
                                   "claimRef",
                                   "persistentVolumeReclaimPolicy",
                                   "storageClassName",
                                   "mountOptions",
                                   "volumeMode",
                                   "nodeAffinity",
                                   "volumeAttributesClassName"};
  const auto& spec = member(tree, "spec");
  if (member(spec, "accessModes").empty())
    out.required(spec_path / "accessModes");
  if (!amount(member(spec, "capacity"), "storage"))
    out.required(spec_path / "capacity");
  auto source = [&](json s) -> json {
    if (!s.is_object())
      return json::object();
    for (const char* key : plain)
      s.erase(key);
    return s;
  };
  auto sources = source(spec);
  if (sources.empty())
    out.required(spec_path, "must specify a volume type");
  else if (sources.size() > 1)
    out.forbidden(spec_path, "may not specify more than 1 volume type");
  if (old && source(member(*old, "spec")) != sources)
    out.forbidden(spec_path / "persistentvolumesource",
                  "spec.persistentvolumesource is immutable after creation");
}

void check_storage_class(const json& tree, const json* old, field_errors& out) {
  if (text_of(tree, "provisioner").empty())
    out.required(field_path{"provisioner"});
  constexpr std::array<std::string_view, 2> policies{"Delete", "Retain"};
  check_one_of(tree, "reclaimPolicy", policies, field_path{}, out);
  if (!old)
    return;
  for (const char* key : {"parameters", "provisioner", "reclaimPolicy"})
    if (member(tree, key) != member(*old, key))
      out.forbidden(field_path{key}, "updates to " + std::string{key} + " are forbidden.");
  check_same(tree, *old, "volumeBindingMode", field_path{}, out);
}

void check_role(const json& tree, const json*, field_errors& out) {
  const auto& rules = member(tree, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i) {
    auto at = field_path{"rules"}[i];
    if (member(rules[i], "verbs").empty())
      out.required(at / "verbs", "verbs must contain at least one value");
    if (const auto& paths = member(rules[i], "nonResourceURLs"); !paths.empty()) {
      if (text_of(tree, "kind") == "Role")
        out.invalid(at / "nonResourceURLs", paths,
                    "namespaced rules cannot apply to non-resource URLs");
      for (const char* key : {"apiGroups", "resources", "resourceNames"})
        if (!member(rules[i], key).empty())
          return out.invalid(at / "nonResourceURLs", paths,
                             "rules cannot apply to both regular resources and non-resource URLs");
      continue;
    }
    if (member(rules[i], "apiGroups").empty())
      out.required(at / "apiGroups", "resource rules must supply at least one api group");
    if (member(rules[i], "resources").empty())
      out.required(at / "resources", "resource rules must supply at least one resource");
  }
}

void check_role_binding(const json& tree, const json* old, field_errors& out) {
  const auto& role = member(tree, "roleRef");
  if (text_of(role, "name").empty())
    out.required(field_path{"roleRef.name"});
  constexpr std::array<std::string_view, 1> group{"rbac.authorization.k8s.io"};
  check_one_of(role, "apiGroup", group, field_path{"roleRef"}, out);
  constexpr std::array<std::string_view, 2> kinds{"ClusterRole", "Role"};
  auto whole = text_of(tree, "kind") == "ClusterRoleBinding"; // of the cluster: no Role is there
  auto allowed = std::span{kinds}.first(whole ? 1 : 2);
  if (auto kind = text_of(role, "kind");
      std::find(allowed.begin(), allowed.end(), kind) == allowed.end())
    out.not_supported(field_path{"roleRef.kind"}, kind, allowed);
  const auto& subjects = member(tree, "subjects");
  for (std::size_t i = 0; i < subjects.size(); ++i) {
    auto at = field_path{"subjects"}[i];
    if (text_of(subjects[i], "name").empty())
      out.required(at / "name");
    if (whole && text_of(subjects[i], "kind") == "ServiceAccount"
        && text_of(subjects[i], "namespace").empty())
      out.required(at / "namespace"); // a RoleBinding means its own
    constexpr std::array<std::string_view, 3> sorts{"ServiceAccount", "User", "Group"};
    check_one_of(subjects[i], "kind", sorts, at, out);
    if (text_of(subjects[i], "kind") != "ServiceAccount")
      check_one_of(subjects[i], "apiGroup", group, at, out);
  }
  if (old && member(*old, "roleRef") != role)
    out.invalid(field_path{"roleRef"}, role, "cannot change roleRef");
}

} // namespace troupe::rules

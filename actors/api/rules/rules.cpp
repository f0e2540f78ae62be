// Which rules belong to which kind.
#include "actors/api/rules/rules.hpp"

#include "actors/api/rules/admission_policies.hpp"
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "actors/api/rules/runtime_class.hpp"
#include "actors/api/rules/webhooks.hpp"
#include "config/base/ip_range.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace troupe::rules {
namespace {

struct kind_rules {
  std::string_view group;
  std::string_view plural;
  kind_check check = nullptr;
  kind_default fill = nullptr;
  form_check name = dns_subdomain;
  part_check part = nullptr; // of status and other subresources
};

constexpr std::string_view rbac = "rbac.authorization.k8s.io";

/// An IPAddress has the name of its address, so that no address has two.
std::string canonical_address(std::string_view name) {
  const auto address = ip_range::parse_address(std::string{name});
  if (!address)
    return ip_address(name);
  return address->text() == name ? "" : "must be in canonical form (\"" + address->text() + "\")";
}

constexpr auto table = std::to_array<kind_rules>({
  {"", "configmaps", check_config_map},
  {"", "endpoints"},
  {"", "events", check_event},
  {"", "namespaces", check_namespace, default_namespace, dns_label},
  {"", "nodes", check_node, default_node},
  {"", "persistentvolumeclaims", check_volume_claim, default_volume_claim},
  {"", "persistentvolumes", check_persistent_volume},
  {"", "pods", check_pod, default_pod, dns_subdomain, check_pod_part},
  {"", "podtemplates", check_pod_template, default_pod_template},
  {"", "replicationcontrollers", check_replication_controller, default_replication_controller},
  {"", "resourcequotas", check_quota},
  {"", "limitranges", check_limit_range, default_limit_range},
  {"", "secrets", check_secret, default_secret},
  {"", "services", check_service, default_service, dns_label},
  {"admissionregistration.k8s.io", "initializerconfigurations", check_initializer_configuration},
  {"admissionregistration.k8s.io", "mutatingadmissionpolicies", check_admission_policy},
  {"admissionregistration.k8s.io", "mutatingadmissionpolicybindings", check_policy_binding},
  {"admissionregistration.k8s.io", "mutatingwebhookconfigurations", check_webhook_configuration},
  {"admissionregistration.k8s.io", "validatingadmissionpolicies", check_admission_policy},
  {"admissionregistration.k8s.io", "validatingadmissionpolicybindings", check_policy_binding},
  {"admissionregistration.k8s.io", "validatingwebhookconfigurations", check_webhook_configuration},
  {"apiextensions.k8s.io", "customresourcedefinitions", check_custom_definition,
   default_custom_definition},
  {"apiregistration.k8s.io", "apiservices", check_api_service, nullptr, path_segment},
  {"apps", "controllerrevisions"},
  {"apps", "daemonsets", check_daemon_set, default_daemon_set},
  {"apps", "deployments", check_deployment, default_deployment},
  {"apps", "replicasets", check_replica_set, default_templated},
  {"apps", "statefulsets", check_stateful_set, default_stateful_set},
  {"autoscaling", "horizontalpodautoscalers", check_autoscaler, default_autoscaler},
  {"batch", "cronjobs", check_cron_job, default_cron_job},
  {"batch", "jobs", check_job, default_job},
  {"certificates.k8s.io", "certificatesigningrequests", check_signing_request, nullptr,
   path_segment, check_signing_request_part},
  {"coordination.k8s.io", "leases", check_lease},
  {"discovery.k8s.io", "endpointslices", check_endpoint_slice},
  {"events.k8s.io", "events", check_event},
  {"flowcontrol.apiserver.k8s.io", "flowschemas", check_flow_schema},
  {"flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations", check_priority_level},
  {"networking.k8s.io", "ingresses", check_ingress},
  {"networking.k8s.io", "ingressclasses"},
  {"networking.k8s.io", "ipaddresses", nullptr, nullptr, canonical_address},
  {"networking.k8s.io", "networkpolicies", check_network_policy, default_network_policy},
  {"node.k8s.io", "runtimeclasses", check_runtime_class},
  {"policy", "poddisruptionbudgets", check_disruption_budget},
  {rbac, "clusterrolebindings", check_role_binding, default_role_binding, path_segment},
  {rbac, "clusterroles", check_role, nullptr, path_segment},
  {rbac, "rolebindings", check_role_binding, default_role_binding, path_segment},
  {rbac, "roles", check_role, nullptr, path_segment},
  {"resource.k8s.io", "resourceclaims", nullptr, default_resource_claim},
  {"resource.k8s.io", "resourceclaimtemplates", nullptr, default_resource_claim_template},
  {"scheduling.k8s.io", "priorityclasses", check_priority_class},
  {"storage.k8s.io", "storageclasses", check_storage_class},
  {"storage.k8s.io", "volumeattachments"},
  {"storagemigration.k8s.io", "storageversionmigrations", check_storage_migration},
});

const kind_rules& rules_of(const schema::resource& of) {
  static constexpr kind_rules plain{};
  auto found = std::find_if(table.begin(), table.end(), [&](const kind_rules& k) {
    return k.plural == of.plural && k.group == of.group;
  });
  return found == table.end() ? plain : *found;
}

field_errors update_errors(const schema::resource& of, const json& tree, const json& old,
                           std::string_view subresource) {
  field_errors out;
  const auto& rules = rules_of(of);
  check_metadata(tree, rules.name, out);
  check_metadata_update(tree, old, out);
  auto unseen = of.plural == "pods" && member(old, "metadata").contains("initializers"); // by nodes
  // what was stored once stays valid: a status or a binding is no change of the spec
  if (rules.check && subresource.empty())
    rules.check(tree, unseen ? nullptr : &old, out);
  if (rules.part && !subresource.empty())
    rules.part(tree, old, subresource, out);
  return out;
}

} // namespace

void set_defaults(const schema::resource& of, json& tree) {
  if (auto fill = rules_of(of).fill)
    fill(tree);
  if (of.of)
    canonical_quantities(*of.of, tree);
}

field_errors validate(const schema::resource& of, const json& tree) {
  field_errors out;
  const auto& rules = rules_of(of);
  check_metadata(tree, rules.name, out);
  if (rules.check)
    rules.check(tree, nullptr, out);
  return out;
}

field_errors validate_update(const schema::resource& of, const json& tree, const json& old,
                             std::string_view subresource) {
  auto all = update_errors(of, tree, old, subresource);
  constexpr std::size_t cut_off = 10'000; // no more are noted: old ones could hide a new one
  if (all.empty()
      || (all.causes().size() >= cut_off && member(tree, "spec") != member(old, "spec")))
    return all;
  // An object that was stored before a rule existed may keep what breaks it. Subresources other
  // than status are not asked: they refuse some objects whatever is written.
  const auto stored = update_errors(of, old, old, subresource == "status" ? subresource : "");
  std::set<std::pair<std::string_view, std::string_view>> forgiven;
  for (const auto& wrong : stored.causes())
    forgiven.emplace(wrong.field, wrong.message);
  field_errors out;
  for (const auto& wrong : all.causes())
    if (!forgiven.contains({wrong.field, wrong.message}))
      out.add(wrong);
  return out;
}

} // namespace troupe::rules

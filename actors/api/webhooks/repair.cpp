#include "actors/api/webhooks/repair.hpp"

#include "actors/api/auth/pod_references.hpp"
#include "actors/api/matching/request.hpp"
#include "actors/api/pipeline/access.hpp"
#include "actors/api/pipeline/context.hpp"
#include "actors/api/rules/checks.hpp"

#include <algorithm>

namespace troupe::webhooks {

using rules::member;
using rules::text_of;

namespace {

/// A kind that runs nothing, and that a server may not start without.
struct supply {
  std::string_view kind;
  std::optional<authz::reference> in_pods; // none: pods do not name it
};
constexpr supply supplies[] = {{"configmaps", authz::reference::config_map},
                               {"secrets", authz::reference::secret},
                               {"serviceaccounts", authz::reference::account},
                               {"persistentvolumeclaims", authz::reference::claim},
                               {"leases.coordination.k8s.io", {}},
                               {"roles.rbac.authorization.k8s.io", {}},
                               {"rolebindings.rbac.authorization.k8s.io", {}}};

/// What is stored counts: nothing becomes a part of the server by the very write that is judged.
json judged_object(const pipeline::admission& a) {
  if (auto stored = a.view.get(a.in->key_in(a.request.ns, matching::object_name(a))))
    return pipeline::read_tree(stored->value);
  return a.object ? *a.object : json{};
}

/// A pod itself; the template of a workload or of its revision.
const json& pod_within(const json& object, std::string_view plural) {
  if (plural == "pods")
    return object;
  const auto& workload = plural == "controllerrevisions" ? member(object, "data") : object;
  return member(member(workload, "spec"), "template");
}

/// The templates of the server's workloads; its pods, if it has none.
std::vector<json> server_pods(const api::label_selector& server, const pipeline::admission& a) {
  std::vector<json> out;
  auto collect = [&](std::string_view group, std::string_view plural) {
    a.view.scan(
      {.prefix = pipeline::prefix_of(group, plural, a.request.ns), .from = {}, .limit = 0},
      [&](const store::record_ptr& record) {
        const auto object = pipeline::read_tree(record->value);
        const auto& pod = pod_within(object, plural);
        if (server.matches(matching::labels_of(pod)))
          out.push_back(pod);
        return true;
      });
  };
  for (const char* plural : {"deployments", "statefulsets", "daemonsets"})
    collect("apps", plural);
  if (out.empty())
    collect("", "pods");
  return out;
}

/// Whether the pod names what is written, or writes it under an account of its own.
bool is_supplied(const json& pod, const supply& what, const pipeline::admission& a) {
  auto account = text_of(member(pod, "spec"), "serviceAccountName");
  if (account.empty())
    account = "default";
  if (account != "default"
      && a.request.from.name == "system:serviceaccount:" + a.request.ns + ":" + account)
    return true;
  auto name = matching::object_name(a);
  if (what.in_pods == authz::reference::account)
    return name == account;
  return what.in_pods && !name.empty() && authz::refers_to(pod, *what.in_pods, name);
}

/// The cluster's controllers may do anything, but they act for others.
bool may_switch_off(const hook& h, const pipeline::admission& a) {
  const auto* plural =
    h.mutates ? "mutatingwebhookconfigurations" : "validatingwebhookconfigurations";
  auto asked = authz::asks(a.request.from, "delete", "admissionregistration.k8s.io", plural, "",
                           h.configuration);
  return !a.request.from.name.starts_with("system:troupe:")
         && authz::decide(asked, a.view, *pipeline::policy_of(a.env, a.view)).allowed;
}

} // namespace

bool repairs(const hook& h, const pipeline::admission& a) {
  const auto& service = member(*h.server, "service");
  if (!service.is_object() || text_of(service, "namespace") != a.request.ns
      || a.what == pipeline::admission::operation::connect)
    return false;
  auto name = text_of(service, "name");
  auto kind = a.of.qualified();
  if (kind == "services" || kind == "endpoints")
    return matching::object_name(a) == name;
  if (kind == "endpointslices.discovery.k8s.io")
    return matching::labels_of(judged_object(a))["kubernetes.io/service-name"] == name;
  auto record = a.view.get(pipeline::key_of({"", "services", a.request.ns, name}));
  if (!record)
    return false;
  const auto front = pipeline::read_tree(record->value);
  auto server = api::label_selector_of_map(member(member(front, "spec"), "selector"));
  if (kind == "pods" || a.of.group == "apps")
    return server.matches(matching::labels_of(pod_within(judged_object(a), a.of.plural)));
  const auto* what = std::ranges::find(supplies, kind, &supply::kind);
  if (what == std::end(supplies) || server.nothing)
    return false;
  return may_switch_off(h, a) || std::ranges::any_of(server_pods(server, a), [&](const json& pod) {
           return is_supplied(pod, *what, a);
         });
}

} // namespace troupe::webhooks

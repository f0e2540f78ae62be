#include "actors/api/webhooks/repair.hpp"

#include "actors/api/matching/request.hpp"
#include "actors/api/pipeline/context.hpp"
#include "actors/api/rules/checks.hpp"

namespace troupe::webhooks {

using rules::member;
using rules::text_of;

bool repairs(const hook& h, const pipeline::admission& a) {
  const auto& service = member(*h.server, "service");
  if (!service.is_object() || text_of(service, "namespace") != a.request.ns
      || a.what == pipeline::admission::operation::connect)
    return false;
  auto name = text_of(service, "name");
  auto kind = a.of.qualified();
  if (kind == "services" || kind == "endpoints")
    return matching::object_name(a) == name;
  auto stored = a.view.get(a.in->key_in(a.request.ns, matching::object_name(a)));
  if (!stored && !a.object)
    return false;
  const auto object = stored ? pipeline::read_tree(stored->value) : *a.object;
  if (kind == "endpointslices.discovery.k8s.io")
    return matching::labels_of(object)["kubernetes.io/service-name"] == name;
  auto record = a.view.get(pipeline::key_of({"", "services", a.request.ns, name}));
  if (!record || (kind != "pods" && a.of.group != "apps"))
    return false;
  const auto front = pipeline::read_tree(record->value);
  const auto& pod = kind == "pods" ? object : member(member(object, "spec"), "template");
  return api::label_selector_of_map(member(member(front, "spec"), "selector"))
    .matches(matching::labels_of(pod));
}

} // namespace troupe::webhooks

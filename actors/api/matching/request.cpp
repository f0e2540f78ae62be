#include "actors/api/matching/request.hpp"

#include "actors/api/pipeline/configured.hpp"
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/schema/walk.hpp"

namespace troupe::matching {
namespace {

using nlohmann::json;
using pipeline::admission;
using operation = admission::operation;

json in_group(std::string_view group, std::string_view version, const char* key,
              std::string_view name) {
  json out;
  out["group"] = group;
  out["version"] = version;
  out[key] = name;
  return out;
}

json kind_of(const admission& a, const schema::resource& as) {
  auto k = pipeline::kind_in(a, as);
  return in_group(k.group, k.version, "kind", k.kind);
}

json user_info(const api::user& who) {
  json out;
  out["username"] = who.name;
  out["groups"] = who.groups;
  if (!who.uid.empty())
    out["uid"] = who.uid;
  if (!who.extra.empty())
    out["extra"] = who.extra;
  return out;
}

void add_delete_options(json& to, const api::options& o) {
  constexpr std::array<const char*, 4> policies{"", "Background", "Foreground", "Orphan"};
  to["kind"] = "DeleteOptions";
  if (o.grace)
    to["gracePeriodSeconds"] = *o.grace;
  if (o.propagate != api::propagation::unset)
    to["propagationPolicy"] = policies.at(static_cast<std::size_t>(o.propagate));
  if (!o.precondition_uid.empty())
    to["preconditions"]["uid"] = o.precondition_uid;
  if (o.precondition_version)
    to["preconditions"]["resourceVersion"] = to_string(*o.precondition_version);
}

json options_of(const admission& a) {
  json out;
  if (a.what == operation::connect)
    return out;
  const auto& o = a.request.options;
  out["apiVersion"] = "meta.k8s.io/v1";
  if (a.what == operation::remove) {
    add_delete_options(out, o);
  } else {
    out["kind"] = a.what == operation::create ? "CreateOptions" : "UpdateOptions";
    if (!o.field_manager.empty())
      out["fieldManager"] = o.field_manager;
  }
  if (o.dry_run)
    out["dryRun"].push_back("All");
  return out;
}

/// A Scale is the same in all versions of its workload.
bool differs_in(const admission& a, const schema::resource& as) {
  return &as != &a.of && pipeline::kind_in(a, as).kind == as.kind;
}

} // namespace

std::string_view name_of(operation what) {
  constexpr std::array<std::string_view, 4> names{"CREATE", "UPDATE", "DELETE", "CONNECT"};
  return names.at(static_cast<std::size_t>(what));
}

std::string object_name(const admission& a) {
  if (!a.request.name.empty() || !a.object)
    return a.request.name;
  return rules::text_of(rules::member(*a.object, "metadata"), "name");
}

api::string_map labels_of(const json& object) {
  api::string_map out;
  for (const auto& one : rules::member(rules::member(object, "metadata"), "labels").items())
    if (one.value().is_string())
      out.emplace(one.key(), one.value().get<std::string>());
  return out;
}

json request_of(const admission& a, const schema::resource& as) {
  json out;
  out["kind"] = kind_of(a, as);
  out["requestKind"] = kind_of(a, a.of);
  out["resource"] = in_group(as.group, as.version, "resource", as.plural);
  out["requestResource"] = in_group(a.of.group, a.of.version, "resource", a.of.plural);
  if (!a.request.subresource.empty())
    out["subResource"] = out["requestSubResource"] = a.request.subresource;
  out["name"] = object_name(a);
  if (!a.request.ns.empty())
    out["namespace"] = a.request.ns;
  else if (a.of.group.empty() && a.of.plural == "namespaces")
    out["namespace"] = out["name"];
  out["operation"] = name_of(a.what);
  out["userInfo"] = user_info(a.request.from);
  out["options"] = options_of(a);
  out["dryRun"] = out["options"].contains("dryRun");
  return out;
}

json shown(const admission& a, const json* object, const schema::resource& as) {
  if (!object)
    return nullptr;
  auto out = *object;
  if (differs_in(a, as))
    pipeline::convert(*a.in, out, as);
  if (auto record = a.old ? a.view.get(a.in->key()) : nullptr)
    out["metadata"]["resourceVersion"] = to_string(record->modified);
  return out;
}

result<void> adopt_shown(admission& a, json changed, const schema::resource& as) {
  if (differs_in(a, as)) {
    if (rules::member(changed, "apiVersion") != as.api_version()
        || !rules::member(changed, "metadata").is_object()
        || !schema::check_types(*as.of, changed, 1).empty())
      return failure{.message = "the changed object is no " + std::string{as.kind} + " of "
                                + as.api_version()};
    pipeline::convert(*a.in, changed, a.of);
  }
  return pipeline::adopt(a, std::move(changed));
}

} // namespace troupe::matching

#include "actors/api/pipeline/configured.hpp"

#include "actors/api/pipeline/body.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/schema/walk.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

/// Null: no schema describes it.
const schema::type* type_admitted(const admission& a) {
  auto wanted = kind_in(a, a.of);
  if (wanted.kind == a.of.kind)
    return a.of.of;
  for (const auto* type : a.env.catalog->definitions())
    for (const auto& k : type->kinds)
      if (k.kind == wanted.kind && k.group == wanted.group && k.version == wanted.version)
        return type;
  return nullptr;
}

void put_back(json& to, const json& from, const char* key) {
  to.erase(key);
  if (from.contains(key))
    to[key] = from[key];
}

void keep_servers_part(const admission& a, json& changed) {
  const auto& was = rules::member(*a.object, "metadata");
  auto& meta = changed["metadata"];
  if (!meta.is_object())
    meta = json::object();
  for (const char* key :
       {"namespace", "uid", "resourceVersion", "generation", "creationTimestamp",
        "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields", "initializers"})
    put_back(meta, was, key);
  if (!a.request.name.empty())
    put_back(meta, was, "name");
  if (a.of.status_separate && a.request.subresource.empty() && a.of.plural != "nodes")
    put_back(changed, *a.object, "status");
}

result<void> run_configured(admission& a, admission_act admission_plugin::*which) {
  for (const auto& plugin : a.env.admission.plugins)
    if (const auto& act = plugin.*which; act && plugin.configured)
      CHECK_RETURN(act(a));
  return {};
}

} // namespace

schema::kind_name kind_in(const admission& a, const schema::resource& as) {
  if (const auto* sub = as.find(a.request.subresource))
    return {sub->group, sub->version, sub->kind};
  return {as.group, as.version, as.kind};
}

result<void> adopt(admission& a, json changed) {
  const auto* type = type_admitted(a);
  if (!a.object || !type)
    return failure{.message = "this operation has no object that could be changed"};
  for (const char* key : {"apiVersion", "kind"})
    if (!changed.is_object() || rules::member(changed, key) != rules::member(*a.object, key))
      return failure{.message = std::string{"the changed object has another "} + key};
  if (auto wrong = schema::check_types(*type, changed, 1); !wrong.empty())
    return failure{.message = "the changed object: " + wrong[0].field + ": " + wrong[0].message};
  schema::prune(*type, changed);
  schema::normalize(*type, changed);
  keep_servers_part(a, changed);
  if (type == a.of.of)
    fill_in(*a.in, changed);
  if (changed != *a.object) {
    *a.object = std::move(changed);
    a.in->adopted = true;
  }
  return {};
}

bool is_due(const admission& a, const std::string& who) {
  return !a.again || std::ranges::any_of(a.invoked, [&](const auto& one) {
    return one.first == who && *one.second != *a.object;
  });
}

void note_invoked(admission& a, std::string who) {
  if (!a.again && a.object)
    a.invoked.emplace_back(std::move(who), std::make_shared<const json>(*a.object));
}

bool stands_for_a_write(const api::request& r) {
  return r.subresource == "scale" || r.subresource == "eviction";
}

result<void> mutate_sent(context& c, admission::operation what, json* tree, const json* old) {
  store::transaction unused;
  auto a = admission_of(c, what, tree, old, unused);
  CHECK_RETURN(run_configured(a, &admission_plugin::mutate));
  a.again = std::exchange(c.adopted, false);
  return a.again ? run_configured(a, &admission_plugin::mutate) : result<void>{};
}

result<void> admit_sent(context& c, admission::operation what, json* tree, const json* old) {
  CHECK_RETURN(mutate_sent(c, what, tree, old));
  store::transaction unused;
  auto a = admission_of(c, what, tree, old, unused);
  return run_configured(a, &admission_plugin::validate);
}

result<void> admit_connect(context& c) {
  if (c.request.body.empty())
    return {};
  OR_RETURN(auto options, parse_body(c, nullptr));
  if (!options.is_object())
    return bad_request("the options of a connection must be an object");
  options["apiVersion"] = "v1";
  options["kind"] = c.sub->kind;
  return admit_sent(c, admission::operation::connect, &options, nullptr);
}

} // namespace troupe::pipeline

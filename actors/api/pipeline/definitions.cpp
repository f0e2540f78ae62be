#include "actors/api/pipeline/definitions.hpp"

#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/kinds.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/schema/conversion.hpp"
#include "config/schema/walk.hpp"

#include <algorithm>

namespace troupe::pipeline {

bool is_definition(const context& c) {
  return c.of.plural == "customresourcedefinitions" && c.of.group == "apiextensions.k8s.io";
}

void note_stored_version(json& definition) {
  auto& list = definition["status"]["storedVersions"];
  if (!list.is_array())
    list = json::array();
  for (const auto& v : rules::member(rules::member(definition, "spec"), "versions"))
    if (rules::member(v, "storage") == json(true)) {
      auto name = rules::text_of(v, "name");
      if (std::find(list.begin(), list.end(), json(name)) == list.end())
        list.push_back(std::move(name));
    }
}

void hold_for_objects(json& definition, instant now) {
  auto& finalizers = definition["metadata"]["finalizers"];
  if (!finalizers.is_array())
    finalizers = json::array();
  if (std::find(finalizers.begin(), finalizers.end(), json(definition_finalizer))
      == finalizers.end())
    finalizers.push_back(definition_finalizer);
  set_condition(definition,
                {{"type", "Terminating"},
                 {"status", "True"},
                 {"reason", "InstanceDeletionPending"},
                 {"message", "CustomResourceDefinition marked for deletion; CustomResource "
                             "deletion will begin soon"}},
                now);
}

result<void> may_begin(const context& c) {
  if (!c.of.custom || !c.of.custom->terminating)
    return {};
  return failure{.reason = reason::method_not_allowed,
                 .message = "create not allowed while custom resource definition is terminating"};
}

void rely_on_definition(const context& c, store::transaction& tx) {
  if (c.of.custom)
    tx.when.push_back({.what = store::predicate::test::modified_is,
                       .key = definition_key(c.of.custom->definition),
                       .at = c.definition});
}

bool is_outdated(const context& c, const store::record& record) {
  return c.of.custom && !c.of.custom->first_schema && record.modified < c.definition;
}

void bring_up_to_date(const schema::resource& of, json& tree) {
  const auto* own = of.custom->stored;
  if (const auto* by = schema::conversion_of(of)) // its versions differ: each has its own schema
    for (const auto* version : by->versions)
      if (rules::member(tree, "apiVersion") == version->api_version())
        own = version;
  const auto& stored = *own;
  schema::prune(*stored.of, tree);
  schema::normalize(*stored.of, tree);
  schema::apply_defaults(*stored.of, tree);
}

std::optional<api::fields_of_kind> own_fields(const schema::resource& of) {
  return of.custom ? std::optional{of.custom->selectable} : std::nullopt;
}

} // namespace troupe::pipeline

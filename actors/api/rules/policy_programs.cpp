#include "actors/api/rules/policy_programs.hpp"

#include "config/schema/structural.hpp"

namespace troupe::rules {
namespace {

json schema_of_texts(std::initializer_list<const char*> names) {
  json out;
  for (const auto* name : names)
    out["properties"][name]["type"] = "string";
  return out;
}

/// AdmissionRequest, without the objects.
json schema_of_request() {
  auto out =
    schema_of_texts({"uid", "name", "namespace", "operation", "subResource", "requestSubResource"});
  auto& all = out["properties"];
  all["kind"] = all["requestKind"] = schema_of_texts({"group", "version", "kind"});
  all["resource"] = all["requestResource"] = schema_of_texts({"group", "version", "resource"});
  all["dryRun"]["type"] = "boolean";
  all["options"] = json::object();
  all["userInfo"] = schema_of_texts({"username", "uid"});
  auto& user = all["userInfo"]["properties"];
  user["groups"] = {{"type", "array"}, {"items", {{"type", "string"}}}};
  user["extra"] = {{"type", "object"}, {"additionalProperties", user["groups"]}};
  return out;
}

cel::declarations policy_inputs(const cel::type& object, const cel::type& params) {
  static const schema::type without_fields{.what = schema::shape::object};
  static schema::arena held;
  static const auto* request = schema::type_of_part(held, schema_of_request(), without_fields);
  return {
    .variables = {
      {"object", object},
      {"oldObject", object},
      {"request", cel::type_of(*request)},
      {"namespaceObject", cel::type_of(*schema::built_in()->find("", "v1", "namespaces")->of)},
      {"params", params},
      {"authorizer", cel::scalar(cel::kind::authorizer)},
      {"authorizer.requestResource", cel::scalar(cel::kind::resource_check)},
      {"variables", cel::type_of(without_fields)},
    }};
}

void withhold(cel::declarations& known, policy_input which) {
  known.variables[static_cast<std::size_t>(which)].name.clear();
}

policy_expression expression_in(const json& holder, const field_path& at, const char* key,
                                cel::kind wanted, const cel::declarations& known) {
  auto source = stripped(text_of(holder, key));
  return {at / key, source, compile_as(wanted, source, known)};
}

policy_expressions expressions_in(const json& list, const field_path& at, const char* key,
                                  cel::kind wanted, const cel::declarations& known) {
  policy_expressions out;
  for (const auto& one : list)
    out.push_back(expression_in(one, at[out.size()], key, wanted, known));
  return out;
}

} // namespace

std::vector<const policy_expression*> policy_programs::all() const {
  std::vector<const policy_expression*> out;
  for (const auto* list :
       {&conditions, &variables, &validations, &messages, &annotations, &mutations})
    for (const auto& one : *list)
      if (list != &messages || !one.source.empty())
        out.push_back(&one);
  return out;
}

std::vector<const policy_expression*> policy_programs::broken() const {
  auto out = all();
  std::erase_if(out, [](const policy_expression* one) { return one->made.has_value(); });
  return out;
}

policy_programs compile_policy(const json& spec, const cel::type& object, const cel::type& params) {
  auto known = policy_inputs(object, params);
  if (!spec.contains("paramKind"))
    withhold(known, policy_input::params);
  auto each_of = [&](const char* list, const char* key, cel::kind wanted) {
    return expressions_in(member(spec, list), spec_path / list, key, wanted, known);
  };
  policy_programs out;
  out.conditions = each_of("matchConditions", "expression", cel::kind::boolean);
  known.mutations = spec.contains("mutations");
  for (const auto& one : member(spec, "variables")) { // each knows those before it
    auto at = (spec_path / "variables")[out.variables.size()];
    out.variables.push_back(expression_in(one, at, "expression", cel::kind::dyn, known));
    const auto& made = out.variables.back().made;
    known.variables.push_back(
      {"variables." + text_of(one, "name"), made ? made->gives() : cel::type{}});
  }
  out.validations = each_of("validations", "expression", cel::kind::boolean);
  out.annotations = each_of("auditAnnotations", "valueExpression", cel::kind::string);
  for (const auto& one : member(spec, "mutations")) {
    auto patches = text_of(one, "patchType") == "JSONPatch";
    const auto* key = patches ? "jsonPatch" : "applyConfiguration";
    auto at = (spec_path / "mutations")[out.mutations.size()] / key;
    out.mutations.push_back(expression_in(member(one, key), at, "expression",
                                          patches ? cel::kind::list : cel::kind::object, known));
  }
  withhold(known, policy_input::authorizer);
  withhold(known, policy_input::request_resource);
  out.messages = each_of("validations", "messageExpression", cel::kind::string);
  return out;
}

policy_expressions compile_conditions(const json& list, const field_path& at) {
  auto known = policy_inputs({}, {});
  withhold(known, policy_input::params);
  return expressions_in(list, at, "expression", cel::kind::boolean, known);
}

} // namespace troupe::rules

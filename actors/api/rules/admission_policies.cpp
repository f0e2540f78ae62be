#include "actors/api/rules/admission_policies.hpp"

#include "actors/api/rules/names.hpp"
#include "actors/api/rules/policy_programs.hpp"
#include "actors/api/rules/webhooks.hpp"

#include <array>
#include <re2/re2.h>
#include <set>

namespace troupe::rules {
namespace {

constexpr std::size_t most_conditions = 64;
constexpr std::size_t most_audit_annotations = 20;
constexpr std::size_t most_variables = 1000;

std::string cel_identifier(std::string_view text) {
  static const re2::RE2 form{R"([_a-zA-Z]\w*)"};
  return re2::RE2::FullMatch(std::string{text}, form) ? "" : "name is not a valid CEL identifier";
}

void check_compiles(const policy_expression& one, field_errors& out) {
  if (one.source.empty())
    out.required(one.at);
  else if (!one.made)
    out.invalid(one.at, one.source, one.made.error().message);
}

/// Refuses the expressions of one object that no request could get through.
class budget_check {
public:
  /// What the stored object has may stay.
  void spare(const policy_expression& stored) { spared_.insert(stored.source); }

  void check(const policy_expression& one, field_errors& out) {
    if (one.made && !spared_.contains(one.source)
        && one.made->least_cost(run_) > cel::cost_of_one_call)
      out.forbidden(one.at, "cost exceeds budget of " + std::to_string(cel::cost_of_one_call)
                              + " for every request (try shorter lists, fewer nested loops, or at "
                                "most two authorizer checks)");
  }

private:
  std::set<std::string> spared_;
  cel::evaluation run_; // its limits bound the time for all of them
};

void check_policy_expressions(const json& spec, const json* old, field_errors& out) {
  budget_check budget;
  const auto stored = old ? compile_policy(member(*old, "spec")) : policy_programs{};
  for (const auto* one : stored.all())
    budget.spare(*one);
  const auto programs = compile_policy(spec);
  for (const auto* one : programs.all()) {
    check_compiles(*one, out);
    budget.check(*one, out);
  }
}

void check_entry_names(const json& list, const char* key, form_check form, std::size_t most,
                       const field_path& at, field_errors& out) {
  if (list.size() > most)
    out.too_many(at, list.size(), most);
  std::set<std::string> seen;
  for (std::size_t i = 0; i < list.size(); ++i) {
    check_name(list[i], key, form, at[i], out);
    if (!seen.insert(text_of(list[i], key)).second)
      out.duplicate(at[i] / key, member(list[i], key));
  }
}

void check_match_resources(const json& match, bool mutating, const field_path& at,
                           field_errors& out) {
  constexpr std::array<std::string_view, 4> changeable{"*", "CONNECT", "CREATE", "UPDATE"};
  for (const char* key : {"namespaceSelector", "objectSelector"})
    check_label_selector(member(match, key), at / key, out);
  for (const std::string_view key : {"resourceRules", "excludeResourceRules"}) {
    const auto& all = member(match, key);
    for (std::size_t i = 0; i < all.size(); ++i) {
      check_admission_rule(all[i], (at / key)[i], out);
      const auto& operations = member(all[i], "operations");
      for (std::size_t k = 0; mutating && key == "resourceRules" && k < operations.size(); ++k)
        if (operations[k] == "DELETE")
          out.not_supported(((at / key)[i] / "operations")[k], operations[k], changeable);
    }
  }
}

void check_validations(const json& spec, field_errors& out) {
  constexpr std::array<std::string_view, 4> reasons{"Forbidden", "Invalid", "RequestEntityTooLarge",
                                                    "Unauthorized"};
  const auto& all = member(spec, "validations");
  const auto& annotations = member(spec, "auditAnnotations");
  const auto at = spec_path / "validations";
  if (all.empty() && annotations.empty())
    out.required(at, "validations or auditAnnotations must contain at least one item");
  for (std::size_t i = 0; i < all.size(); ++i) {
    check_rule_message(all[i], at[i], out);
    check_one_of(all[i], "reason", reasons, at[i], out);
  }
  check_entry_names(annotations, "key", label_value, most_audit_annotations,
                    spec_path / "auditAnnotations", out);
}

void check_mutations(const json& spec, field_errors& out) {
  const auto& all = member(spec, "mutations");
  const auto at = spec_path / "mutations";
  if (all.empty())
    out.required(at, "mutations must contain at least one item");
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto how = text_of(all[i], "patchType");
    if (const auto* other = how == "JSONPatch" ? "applyConfiguration" : "jsonPatch";
        all[i].contains(other))
      out.forbidden(at[i] / other, "must not be specified when patchType is " + how);
  }
}

void check_param_ref(const json& ref, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 2> actions{"Allow", "Deny"};
  auto named = !text_of(ref, "name").empty();
  if (named && ref.contains("selector"))
    out.forbidden(at / "name", "name and selector are mutually exclusive");
  else if (!named && !ref.contains("selector"))
    out.required(at, "one of name or selector must be specified");
  check_form(ref, "name", path_segment, at, out);
  check_form(ref, "namespace", dns_label, at, out);
  check_label_selector(member(ref, "selector"), at / "selector", out);
  check_one_of(ref, "parameterNotFoundAction", actions, at, out);
}

void check_validation_actions(const json& all, const field_path& at, field_errors& out) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (!seen.insert(all[i].get<std::string>()).second)
      out.duplicate(at[i], all[i]);
  if (all.empty())
    out.required(at, "at least one validation action is required");
  else if (seen.contains("Deny") && seen.contains("Warn"))
    out.invalid(at, all, "must not contain both Deny and Warn");
}

} // namespace

void check_admission_policy(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  if (old && spec == member(*old, "spec")) // older programs stored it unchecked
    return;
  auto mutating = text_of(tree, "kind").starts_with("Mutating");
  const auto& match = member(spec, "matchConstraints");
  if (member(match, "resourceRules").empty())
    out.required(spec_path / "matchConstraints" / "resourceRules");
  check_match_resources(match, mutating, spec_path / "matchConstraints", out);
  for (const char* key : {"apiVersion", "kind"})
    if (spec.contains("paramKind") && text_of(spec["paramKind"], key).empty())
      out.required(spec_path / "paramKind" / key);
  check_entry_names(member(spec, "matchConditions"), "name", qualified_name, most_conditions,
                    spec_path / "matchConditions", out);
  const auto& variables = member(spec, "variables");
  check_entry_names(variables, "name", cel_identifier, most_variables, spec_path / "variables",
                    out);
  (mutating ? check_mutations : check_validations)(spec, out);
  if (variables.size() <= most_variables)
    check_policy_expressions(spec, old, out);
}

void check_policy_binding(const json& tree, const json* old, field_errors& out) {
  const auto& spec = member(tree, "spec");
  if (old && spec == member(*old, "spec"))
    return;
  auto mutating = text_of(tree, "kind").starts_with("Mutating");
  check_name(spec, "policyName", dns_subdomain, spec_path, out);
  check_match_resources(member(spec, "matchResources"), mutating, spec_path / "matchResources",
                        out);
  if (spec.contains("paramRef"))
    check_param_ref(spec["paramRef"], spec_path / "paramRef", out);
  if (!mutating)
    check_validation_actions(member(spec, "validationActions"), spec_path / "validationActions",
                             out);
}

void check_match_conditions(const json& tree, const json* old, field_errors& out) {
  const field_path hooks{"webhooks"};
  budget_check budget;
  if (old)
    for (const auto& hook : member(*old, "webhooks"))
      for (const auto& one : compile_conditions(member(hook, "matchConditions"), hooks))
        budget.spare(one);
  std::size_t index = 0;
  for (const auto& hook : member(tree, "webhooks")) {
    const auto& list = member(hook, "matchConditions");
    const auto at = hooks[index++] / "matchConditions";
    check_entry_names(list, "name", qualified_name, most_conditions, at, out);
    for (const auto& one : compile_conditions(list, at)) {
      check_compiles(one, out);
      budget.check(one, out);
    }
  }
}

} // namespace troupe::rules

#include "actors/api/expressions/written.hpp"

#include "actors/api/expressions/bound.hpp"
#include "actors/api/pipeline/access.hpp"

namespace troupe::expressions {
namespace {

/// Of a kind that is not known yet, one must be allowed to read all.
result<void> may_read(const admission& a, const resource_ptr& of, const json& ref) {
  auto name = text_of(ref, "name");
  auto asks = authz::asks(a.request.from, "get", of ? of->group : "*", of ? of->plural : "*",
                          text_of(ref, "namespace"), name);
  if (authz::decide(asks, a.view, *pipeline::policy_of(a.env, a.view)).allowed)
    return {};
  return authz::refused(asks, "who gives a policy its parameters must be allowed to read them");
}

result<void> admit_binding(const admission& a, const json& spec, std::string_view sort) {
  auto record =
    a.view.get(pipeline::prefix_of(policy_group, std::string{sort} + "admissionpolicies")
               + text_of(spec, "policyName"));
  const auto bound = record ? pipeline::read_tree(record->value) : json();
  const param_kind params{member(member(bound, "spec"), "paramKind")};
  return may_read(a, params.in(a.view), member(spec, "paramRef"));
}

/// The first ten that its rules name without a wildcard.
std::vector<resource_ptr> kinds_named_by(const json& spec, const store::view& view) {
  constexpr std::size_t most_kinds = 10;
  auto tries_left = 1000;
  std::vector<resource_ptr> out;
  const auto about = matching::read_criteria(member(spec, "matchConstraints"));
  for (const auto& rule : about.rules)
    for (const auto& group : rule.groups)
      for (const auto& version : rule.versions)
        for (const auto& plural : rule.resources) {
          if (out.size() == most_kinds || tries_left-- == 0)
            return out;
          if (auto found = find_resource(view, group, version, plural))
            out.push_back(std::move(found));
        }
  return out;
}

json type_checking(admission& a, const json& spec, const resource_ptr& params) {
  std::map<std::string, std::string> warnings; // by field
  for (const auto& of : kinds_named_by(spec, a.view)) {
    const auto programs = rules::compile_policy(spec, cel::type_of(*of->of),
                                                params ? cel::type_of(*params->of) : cel::type{});
    for (const auto* one : programs.broken()) {
      const auto& why = one->made.error().message;
      auto start = why.find("ERROR");
      warnings[one->at.text()] += std::string{of->group} + "/" + std::string{of->version}
                                  + ", Kind=" + std::string{of->kind} + ": "
                                  + why.substr(start == why.npos ? 0 : start) + "\n";
    }
  }
  auto out = json::object();
  for (const auto& [field, text] : warnings) {
    out["expressionWarnings"].push_back({{"fieldRef", field}, {"warning", text}});
    warn_client(a, field + ": " + text.substr(0, text.find('\n')));
  }
  return out;
}

} // namespace

result<void> admit_written(admission& a, std::string_view sort) {
  if (a.of.group != policy_group || !a.of.plural.starts_with(sort) || !a.object
      || !a.request.subresource.empty())
    return {};
  const auto& spec = member(*a.object, "spec");
  auto is_new = [&](const char* key) {
    return spec.contains(key) && (!a.old || spec[key] != member(member(*a.old, "spec"), key));
  };
  if (spec.contains("paramRef") && (is_new("paramRef") || is_new("policyName")))
    return admit_binding(a, spec, sort);
  auto params = spec.contains("paramKind") ? param_kind{spec["paramKind"]}.in(a.view) : nullptr;
  if (is_new("paramKind"))
    CHECK_RETURN(may_read(a, params, json()));
  if (a.of.kind != "ValidatingAdmissionPolicy")
    return {};
  auto& status = (*a.object)["status"];
  auto changed = !a.old || spec != member(*a.old, "spec");
  if (changed || !status.contains("observedGeneration")) {
    auto before = a.old ? rules::number_of(member(*a.old, "metadata"), "generation") : 0;
    status["observedGeneration"] = before.value_or(0) + (changed ? 1 : 0);
    status["typeChecking"] = type_checking(a, spec, params);
  }
  return {};
}

} // namespace troupe::expressions

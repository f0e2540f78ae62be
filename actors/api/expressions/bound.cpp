#include "actors/api/expressions/bound.hpp"

#include "actors/api/matching/request.hpp"
#include "config/cel/utf8.hpp"

#include <algorithm>

namespace troupe::expressions {
namespace {

policy unreadable_policy(const json& remains, const std::string& name, const std::string& trouble) {
  const auto& spec = member(remains, "spec");
  return {.name = name,
          .spec = {},
          .about = matching::widest_criteria(member(spec, "matchConstraints")),
          .programs = {},
          .params = nullptr,
          .fails_open = text_of(spec, "failurePolicy") == "Ignore",
          .unreadable = trouble};
}

binding unreadable_binding(const json& remains, const std::string& name,
                           const std::string& trouble) {
  const auto& spec = member(remains, "spec");
  return {.name = name,
          .policy_name = text_of(spec, "policyName"),
          .spec = spec,
          .about = matching::widest_criteria(member(spec, "matchResources")),
          .unreadable = trouble};
}

/// By the failure policy. A binding that would only have warned or audited denies nothing.
result<void> pass_unreadable(admission& a, const policy& of, const binding& by) {
  if (of.fails_open || matching::is_own_event(a))
    return {};
  const auto& trouble = of.unreadable.empty() ? by.unreadable : of.unreadable;
  const auto& actions = member(by.spec, "validationActions");
  auto is_mild = [](const json& action) { return action == "Warn" || action == "Audit"; };
  if (actions.empty() || !std::all_of(actions.begin(), actions.end(), is_mild))
    return failure{.message = "Internal error occurred: " + trouble};
  warn_client(a, trouble);
  return {};
}

/// Whatever policies say, they can be mended, and one can ask who may do that.
bool is_beyond_policies(const schema::resource& of) {
  return (of.group == policy_group && of.kind.find("AdmissionPolicy") != of.kind.npos)
         || of.group == "authentication.k8s.io" || of.group == "authorization.k8s.io";
}

result<void> meet(admission& a, const policy& of, const binding& by, const schema::resource& as,
                  const std::function<result<void>(const meeting&)>& act) {
  if (!of.unreadable.empty() || !by.unreadable.empty())
    return pass_unreadable(a, of, by);
  if (!of.params || !by.spec.contains("paramRef"))
    return act({of, by, as, json()});
  auto all = of.params->select(by.spec["paramRef"], a);
  if (!all)
    return of.fails_open ? result<void>{} : denial(a, of, by, all.error());
  for (const auto& params : *all)
    CHECK_RETURN(act({of, by, as, params}));
  return {};
}

} // namespace

policy read_policy(const json& object) {
  const auto& spec = member(object, "spec");
  const auto& params = member(spec, "paramKind");
  return {.name = text_of(member(object, "metadata"), "name"),
          .spec = spec,
          .about = matching::read_criteria(member(spec, "matchConstraints")),
          .programs = rules::compile_policy(spec),
          .params = params.is_object() ? std::make_shared<const param_kind>(params) : nullptr,
          .fails_open = text_of(spec, "failurePolicy") == "Ignore"};
}

binding read_binding(const json& object) {
  const auto& spec = member(object, "spec");
  binding out{.name = text_of(member(object, "metadata"), "name"),
              .policy_name = text_of(spec, "policyName"),
              .spec = spec,
              .about = matching::read_criteria(member(spec, "matchResources"))};
  out.about.all_without_rules = true;
  return out;
}

bound_policies::bound_policies(const std::string& sort)
    : policies_(pipeline::prefix_of(policy_group, sort + "admissionpolicies"), read_policy,
                unreadable_policy)
    , bindings_(pipeline::prefix_of(policy_group, sort + "admissionpolicybindings"), read_binding,
                unreadable_binding) {}

result<void> bound_policies::each(admission& a,
                                  const std::function<result<void>(const meeting&)>& act) const {
  auto bindings = bindings_.in(a.view);
  if (bindings.empty() || is_beyond_policies(a.of))
    return {};
  if (!std::ranges::is_sorted(bindings, {}, &binding::policy_name))
    std::ranges::stable_sort(bindings, {}, &binding::policy_name);
  const std::string unknown;
  for (const auto& of : policies_.in(a.view))
    if (const auto* as = matching::match(of->about, a))
      for (const auto* name : {&unknown, &of->name})
        for (auto by = std::ranges::lower_bound(bindings, *name, {}, &binding::policy_name);
             by != bindings.end() && (*by)->policy_name == *name; ++by)
          if (matching::match((*by)->about, a))
            CHECK_RETURN(meet(a, *of, **by, *as, act));
  return {};
}

failure denial(const admission& a, const policy& of, const binding& by, const failure& why) {
  auto said = (of.programs.mutations.empty() ? "ValidatingAdmissionPolicy '" : "policy '") + of.name
              + "' with binding '" + by.name + "' denied request: " + why.message;
  return {.reason = why.reason,
          .message =
            a.of.qualified() + " \"" + matching::object_name(a) + "\" is forbidden: " + said,
          .causes = {{.message = said}}};
}

void warn_client(admission& a, std::string text) {
  constexpr std::size_t most = 50;
  constexpr std::int64_t longest = 1000; // characters
  text = text.substr(0, cel::offset_of_character(text, longest));
  std::ranges::replace_if(
    text, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
  if (a.warnings.size() < most && std::ranges::count(a.warnings, text) == 0)
    a.warnings.push_back(std::move(text));
}

} // namespace troupe::expressions

#include "actors/api/expressions/trial.hpp"

#include "actors/api/matching/request.hpp"
#include "actors/api/pipeline/access.hpp"
#include "actors/api/pipeline/context.hpp"

namespace troupe::expressions {
namespace {

using input = rules::policy_input;

constexpr std::uint64_t cost_of_conditions = 2'500'000;
constexpr auto out_of_budget =
  "validation failed due to running out of cost budget, no further validation rules will be run";

failure went_wrong(const rules::policy_expression& e, std::string_view why) {
  return {reason::invalid, "expression '" + e.source + "' resulted in error: " + std::string{why}};
}

api::user account_of(const cel::access_question& q) {
  const std::string ns{q.account_namespace};
  return {.name = "system:serviceaccount:" + ns + ":" + std::string{q.account},
          .groups = {"system:serviceaccounts", "system:serviceaccounts:" + ns}};
}

} // namespace

const json& request_trees::tree(input which, const schema::resource& as) {
  if (which == input::object && a_.object && !a_.old && &as == &a_.of)
    return *a_.object;
  auto [at, fresh] = made_.try_emplace({which, &as});
  if (fresh)
    at->second = make(which, as);
  return at->second;
}

json request_trees::make(input which, const schema::resource& as) const {
  if (which == input::request)
    return matching::request_of(a_, as);
  if (which != input::namespace_object)
    return matching::shown(a_, which == input::object ? a_.object : a_.old, as);
  auto record = a_.of.namespaced
                  ? a_.view.get(pipeline::key_of({"", "namespaces", "", a_.request.ns}))
                  : nullptr;
  return record ? pipeline::read_tree(record->value) : json();
}

trial::trial(request_trees& trees, const schema::resource& as, const json& params,
             std::span<const rules::policy_expression> variables)
    : trees_(trees), as_(as), params_(params), variables_(variables), known_(variables.size()) {}

result<cel::value> trial::value_of(const rules::policy_expression& e) {
  if (!e.made)
    return e.made.error();
  auto out = run_.cost() > budget_ ? cel::value{} : e.made->evaluate(*this, run_);
  if (run_.cost() > budget_)
    return failure{reason::invalid, out_of_budget};
  if (out.failed())
    return went_wrong(e, out.text());
  return out;
}

result<json> trial::tree_of(const rules::policy_expression& e) {
  OR_RETURN(auto made, value_of(e));
  auto tree = cel::to_tree(made, run_);
  if (!tree)
    return went_wrong(e, "its value is too large, or none that JSON has");
  return std::move(*tree);
}

result<bool> trial::holds(const rules::policy_expression& e) {
  OR_RETURN(auto made, value_of(e));
  if (!made.is(cel::kind::boolean))
    return went_wrong(e, "it gave " + std::string{cel::name_of(made.what)} + " instead of bool");
  return made.is_true();
}

result<bool> trial::all_hold(const rules::policy_expressions& conditions) {
  budget_ = run_.cost() + cost_of_conditions;
  result<bool> out = true;
  for (const auto& one : conditions) {
    auto found = holds(one);
    if (found && !*found)
      return false;
    if (out)
      out = std::move(found);
  }
  budget_ = run_.cost() + cel::cost_of_one_object;
  return out;
}

cel::value trial::variable(std::size_t place, cel::evaluation& run) {
  if (constexpr auto first = static_cast<std::size_t>(input::first_own); place >= first)
    return own_variable(place - first);
  const auto& a = trees_.asked();
  switch (auto which = static_cast<input>(place)) {
  case input::params: return cel::of_tree(params_, nullptr, run);
  case input::variables: return cel::of_error("variables are read by name: variables.NAME");
  case input::authorizer: return run.keep(cel::kind::authorizer, cel::access_question{});
  case input::request_resource:
    return run.keep(cel::kind::resource_check,
                    cel::access_question{.group = a.of.group,
                                         .resource = a.of.plural,
                                         .subresource = a.request.subresource,
                                         .ns = a.request.ns,
                                         .name = run.text(matching::object_name(a)).text()});
  default: return cel::of_tree(trees_.tree(which, as_), nullptr, run);
  }
}

cel::value trial::own_variable(std::size_t index) {
  auto& known = known_[index];
  const auto& made = variables_[index].made;
  if (!known)
    known = !made                   ? run_.error(made.error().message)
            : run_.cost() > budget_ ? cel::of_error(out_of_budget)
                                    : made->evaluate(*this, run_);
  return *known;
}

cel::access_answer trial::authorize(const cel::access_question& q) {
  const auto& a = trees_.asked();
  const auto who = q.account.empty() ? a.request.from : account_of(q);
  auto asks = authz::asks(who, q.verb, q.group, q.resource, q.ns, q.name);
  asks.resource = q.path.empty();
  asks.path = q.path;
  asks.subresource = q.subresource;
  asks.field_selector = q.field_selector;
  auto found = authz::decide(asks, a.view, *pipeline::policy_of(a.env, a.view));
  return {found.allowed, std::move(found.reason)};
}

} // namespace troupe::expressions

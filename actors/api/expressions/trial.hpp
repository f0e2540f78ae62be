// A request as the expressions of policies and webhooks see it.
#pragma once

#include "actors/api/pipeline/admission.hpp"
#include "actors/api/rules/policy_programs.hpp"

#include <map>

namespace troupe::expressions {

using json = nlohmann::json;
using pipeline::admission;
using rules::member;
using rules::text_of;

/// The trees of one request, each made when it is first named and then shared by all policies.
class request_trees {
public:
  explicit request_trees(const admission& a) : a_(a) {}

  const admission& asked() const { return a_; }
  /// object, oldObject, request or namespaceObject, for one who wants version `as`.
  const json& tree(rules::policy_input which, const schema::resource& as);
  /// Ends the life of every value that was computed from the object.
  void object_changed() { made_.clear(); }

private:
  json make(rules::policy_input which, const schema::resource& as) const;

  const admission& a_;
  std::map<std::pair<rules::policy_input, const schema::resource*>, json> made_;
};

/// One policy with one parameter on one request: its expressions share variables and a budget.
/// All that it is given outlives it.
class trial final : private cel::inputs {
public:
  trial(request_trees& trees, const schema::resource& as, const json& params,
        std::span<const rules::policy_expression> variables);

  /// The value lives as long as the trial. Fails with invalid, in words for the client.
  result<cel::value> value_of(const rules::policy_expression& e);
  result<json> tree_of(const rules::policy_expression& e);
  result<bool> holds(const rules::policy_expression& e);
  /// Match conditions: one that is false wins over all that fail.
  result<bool> all_hold(const rules::policy_expressions& conditions);

private:
  cel::value variable(std::size_t place, cel::evaluation& run) override;
  cel::value own_variable(std::size_t index);
  cel::access_answer authorize(const cel::access_question& q) override;

  request_trees& trees_;
  const schema::resource& as_;
  const json& params_;
  std::span<const rules::policy_expression> variables_;
  std::vector<std::optional<cel::value>> known_; // of each variable
  cel::evaluation run_;
  std::uint64_t budget_ = cel::cost_of_one_object;
};

} // namespace troupe::expressions

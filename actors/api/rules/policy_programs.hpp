// The expressions of admission policies and of webhooks' match conditions, compiled.
#pragma once

#include "actors/api/rules/cel_rules.hpp"

namespace troupe::rules {

/// The places of what they may name. A policy's own variables follow.
enum class policy_input : std::uint8_t {
  object,
  old_object,
  request,
  namespace_object,
  params,
  authorizer,
  request_resource,
  variables,
  first_own,
};

struct policy_expression {
  field_path at;
  std::string source;
  result<cel::program> made;
};
using policy_expressions = std::vector<policy_expression>;

/// Each list has an entry for each of the spec's.
struct policy_programs {
  policy_expressions conditions;
  policy_expressions variables;
  policy_expressions validations;
  policy_expressions messages; // of the validations; without source where there is none
  policy_expressions annotations;
  policy_expressions mutations;

  /// Without the messages that are not there.
  std::vector<const policy_expression*> all() const;
  /// Those that do not compile.
  std::vector<const policy_expression*> broken() const;
};

/// Of a validating or mutating policy's spec. Policies run without types of `object` and `params`;
/// with them, what does not compile is worth a warning.
policy_programs compile_policy(const json& spec, const cel::type& object = {},
                               const cel::type& params = {});
/// Of a webhook's matchConditions, which stand at `at`.
policy_expressions compile_conditions(const json& list, const field_path& at);

} // namespace troupe::rules

// A webhook's matchConditions.
#pragma once

#include "actors/api/pipeline/admission.hpp"

namespace troupe::rules {
struct policy_expression;
}

namespace troupe::expressions {

/// Compiled once; cheap to copy, thread-safe.
class match_conditions {
public:
  match_conditions() = default;
  explicit match_conditions(const nlohmann::json& list);

  /// Of the request in version `as`. One that is false wins over all that fail; else the first
  /// failure, with invalid.
  result<bool> hold(const pipeline::admission& a, const schema::resource& as) const;

private:
  std::shared_ptr<const std::vector<rules::policy_expression>> all_; // null: there are none
};

} // namespace troupe::expressions

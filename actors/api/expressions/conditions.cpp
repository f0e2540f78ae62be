#include "actors/api/expressions/conditions.hpp"

#include "actors/api/expressions/trial.hpp"

namespace troupe::expressions {

match_conditions::match_conditions(const json& list) {
  if (!list.empty())
    all_ = std::make_shared<const rules::policy_expressions>(
      rules::compile_conditions(list, rules::field_path{"matchConditions"}));
}

result<bool> match_conditions::hold(const admission& a, const schema::resource& as) const {
  if (!all_)
    return true;
  request_trees trees{a};
  const json no_params;
  return trial{trees, as, no_params, {}}.all_hold(*all_);
}

} // namespace troupe::expressions

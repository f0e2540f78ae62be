// The x-kubernetes-validations of a custom kind's type. actors/api/rules evaluates them.
#pragma once

#include "config/schema/bounds.hpp"

#include <any>
#include <mutex>

namespace troupe::schema {

struct rule_list {
  nlohmann::json written; // ValidationRules; null: only parts of the value have any
  /// Those with rules in them, as the schema declares them: of metadata too.
  std::vector<field> fields;
  /// Their programs, made when the first object needs them: most kinds never have one.
  mutable std::once_flag compiling;
  mutable std::any compiled;
};

/// Null: there are none in the whole type.
inline const rule_list* rules_in(const type& of) {
  return of.within ? of.within->rules.get() : nullptr;
}

} // namespace troupe::schema

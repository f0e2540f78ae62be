// The rules in CEL that a custom kind's schema has: x-kubernetes-validations.
#pragma once

#include "actors/api/rules/checks.hpp"
#include "config/cel/program.hpp"

namespace troupe::rules {

/// An expression that must give `wanted` (or what only the run can tell). Fails with invalid, in
/// words for a field's error.
result<cel::program> compile_as(cel::kind wanted, std::string_view source,
                                const cel::declarations& known);
/// Without the blanks at both ends.
std::string stripped(std::string_view text);
/// What a messageExpression gave, if it can serve as a message: one line of at most 5 KiB.
std::optional<std::string> message_from(const cel::value& said);
/// The `message` of a rule or a policy's validation.
void check_rule_message(const json& rule, const field_path& at, field_errors& out);

/// One ValidationRule of a type.
struct cel_rule {
  cel_rule(const json& rule, const schema::type& of);

  const json& written;
  bool optional_old = false;
  result<cel::program> test;
  std::optional<result<cel::program>> message;
  bool transition = false; // it names oldSelf
};
/// Where a rule's fieldPath leads from `at`, a value of type `of`; nothing: to no field.
std::optional<field_path> path_of_rule(const json& rule, const schema::type& of, field_path at);

/// Of a definition: every rule compiles, and is within the budget on the largest object.
void check_rules_of_schema(const schema::type& root, const field_path& at, field_errors& out);

/// Of an object: adds the rules that it breaks to `out`, which has what the schema found. A value
/// that is as in `old` breaks only rules that name oldSelf. `at` is the path of `tree`.
void check_by_rules(const schema::type& of, const json& tree, const json* old, field_errors& out,
                    const field_path& at = field_path{});

} // namespace troupe::rules

// What a value of a custom kind must satisfy beyond its type: JSON Schema's validations, as a
// structural schema may have them.
#pragma once

#include "config/base/failure.hpp"
#include "config/schema/schema.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace troupe::schema {

struct bounds_of_member;
struct rule_list;

struct bounds {
  std::optional<double> minimum;
  std::optional<double> maximum;
  bool above_minimum = false; // exclusiveMinimum
  bool below_maximum = false; // exclusiveMaximum
  std::optional<double> multiple_of;
  std::optional<std::int64_t> min_length; // in code points
  std::optional<std::int64_t> max_length;
  std::optional<std::int64_t> min_items;
  std::optional<std::int64_t> max_items;
  std::optional<std::int64_t> min_properties;
  std::optional<std::int64_t> max_properties;
  std::string pattern;
  std::shared_ptr<const re2::RE2> matches; // the pattern; null: there is none
  std::string format;
  std::vector<nlohmann::json> values; // enum
  std::vector<std::string> required;
  std::vector<bounds> all_of;
  std::vector<bounds> any_of;
  std::vector<bounds> one_of;
  std::vector<bounds> none_of; // at most one: not
  std::shared_ptr<const rule_list> rules; // in CEL; null: neither it nor a part of it has any
  // of the parts of a value, inside of the four above only
  std::vector<bounds_of_member> properties;
  std::vector<bounds> items;  // at most one
  std::vector<bounds> others; // at most one: additionalProperties
};

struct bounds_of_member {
  std::string name;
  bounds of;
};

/// Everything that is wrong with a value of a literal type, in Kubernetes' words, at most `limit`.
/// What is as it was in `old` is right, whatever the schema says now; null: there was nothing.
std::vector<cause> check_literal(const type& of, const nlohmann::json& value,
                                 const nlohmann::json* old, std::size_t limit);

/// Whether a text has one of JSON Schema's formats; an unknown format is had by every text.
bool has_format(std::string_view format, std::string_view text);

} // namespace troupe::schema

// The one table of indexes: under which keys an object is found without a scan (docs/adr/0042).
// Informers and the API both derive their indexes from it, in memory. Keys are never stored.
#pragma once

#include "config/api/object.hpp"
#include "config/api/selector.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::api {

enum class index : std::uint8_t {
  owner, // by controller; objects without one by namespace
  node,  // by spec.nodeName, if it is set
  label, // by each label with its value
};

/// The keys under which `o` is filed, in order and each once.
std::vector<std::string> index_keys(index by, const object& o);

/// With an empty `uid`: the objects of that namespace that have no controller.
std::string owner_key(std::string_view ns, std::string_view uid);
std::string label_key(std::string_view ns, std::string_view label, std::string_view value);

/// For each requirement that names values (`a=b`, `a in (b,c)`), its keys in the label index. Every
/// object of `ns` that the selector matches is filed under exactly one key of each. Empty for a
/// selector without such a requirement.
std::vector<std::vector<std::string>> required_keys(std::string_view ns, const label_selector& s);

// The API looks objects up by the one label or field that a request names, and does not parse them
// for it. A field is named like a label with a dot in front, which no label has.

/// The index `node`, as such a key.
inline constexpr std::string_view node_name_key = ".spec.nodeName";
inline bool is_field_key(std::string_view key) { return key.starts_with('.'); }

/// The requirements of both selectors that name values: the node first, then fields, then labels.
label_selector required_values(const label_selector& labels, const field_selector& fields);

/// Reads the label or field `key` from a canonical body: one value, or none for an absent label.
/// An absent field has the empty value. `group` and `plural` name the kind.
using value_reader = std::function<std::vector<std::string>(std::string_view body)>;
value_reader values_under(std::string_view key, std::string_view group, std::string_view plural);

} // namespace troupe::api

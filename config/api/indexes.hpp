// The one table of indexes: under which keys an object is found without a scan (docs/adr/0042).
// Informers and the API both derive their indexes from it, in memory. Keys are never stored.
#pragma once

#include "config/api/object.hpp"
#include "config/api/selector.hpp"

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

} // namespace troupe::api

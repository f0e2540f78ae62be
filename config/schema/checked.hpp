// Stored objects that the API itself acts on. Their readers take a field of the wrong type for an
// absent one, which would switch a webhook off or widen a role: they are given checked trees only.
#pragma once

#include "config/schema/schema.hpp"
#include "config/schema/walk.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace troupe::schema {

/// The tree of a stored object of a built-in kind. Throws if it is no JSON object, or has a field
/// of another JSON type than its kind declares. The text names the field, and quotes no value.
inline nlohmann::json checked_tree(std::string_view body) {
  auto tree = nlohmann::json::parse(body, nullptr, false);
  if (!tree.is_object())
    throw std::runtime_error{"the stored bytes are no JSON object"};
  const auto version = tree.value("apiVersion", "");
  const auto slash = version.find('/');
  const auto* of = built_in()->by_kind(slash == std::string::npos ? "" : version.substr(0, slash),
                                       version.substr(slash + 1), tree.value("kind", ""));
  if (of != nullptr)
    for (const auto& wrong : check_types(*of->of, tree))
      if (wrong.type == "FieldValueTypeInvalid")
        throw std::runtime_error{"the field " + wrong.field + " has the wrong type"};
  return tree;
}

} // namespace troupe::schema

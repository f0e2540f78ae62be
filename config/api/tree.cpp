#include "config/api/tree.hpp"

#include <utility>

namespace troupe::api {
namespace {

using json = nlohmann::json;

/// A key for the map's transparent comparison.
struct sought_name {
  std::string_view text;
  [[gnu::always_inline]] friend bool operator<(const std::string& a, sought_name b) {
    return compare_names(a, b.text) < 0;
  }
  [[gnu::always_inline]] friend bool operator<(sought_name a, const std::string& b) {
    return compare_names(a.text, b) < 0;
  }
};

} // namespace

const json::object_t& members_of(const json& tree) {
  if (const auto* members = tree.get_ptr<const json::object_t*>())
    return *members;
  static const json::object_t none;
  return none;
}

const json::array_t& elements_of(const json& tree) {
  if (const auto* elements = tree.get_ptr<const json::array_t*>())
    return *elements;
  static const json::array_t none;
  return none;
}

[[gnu::flatten]] const json* member_at(const json& tree, std::string_view name) {
  const auto* members = tree.get_ptr<const json::object_t*>();
  if (members == nullptr)
    return nullptr;
  auto at = members->lower_bound(sought_name{name});
  return at != members->end() && std::string_view{at->first} == name ? &at->second : nullptr;
}

json* member_at(json& tree, std::string_view name) {
  return const_cast<json*>(member_at(std::as_const(tree), name));
}

void dismantle(json& tree) noexcept {
  if (auto* members = tree.get_ptr<json::object_t*>()) {
    for (auto& [name, part] : *members)
      if (part.is_structured())
        dismantle(part);
    members->clear();
  } else if (auto* elements = tree.get_ptr<json::array_t*>()) {
    for (auto& part : *elements)
      if (part.is_structured())
        dismantle(part);
    elements->clear();
  }
}

} // namespace troupe::api

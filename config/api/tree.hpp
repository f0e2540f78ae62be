// Ways into a JSON tree for code that runs on every request. nlohmann's iterators, items() and
// find() give the same results at several times the cost.
#pragma once

#include <nlohmann/json.hpp>

#include <string_view>

namespace troupe::api {

/// Negative, zero or positive, in the order of std::string. Most names differ in their first byte.
[[gnu::always_inline]] inline int compare_names(std::string_view a, std::string_view b) {
  if (!a.empty() && !b.empty() && a.front() != b.front())
    return static_cast<unsigned char>(a.front()) - static_cast<unsigned char>(b.front());
  return a.compare(b);
}

/// Sorted by name. What is no object has none.
const nlohmann::json::object_t& members_of(const nlohmann::json& tree);
/// What is no array has none.
const nlohmann::json::array_t& elements_of(const nlohmann::json& tree);

/// Null when there is no such member, or the tree is no object.
const nlohmann::json* member_at(const nlohmann::json& tree, std::string_view name);
nlohmann::json* member_at(nlohmann::json& tree, std::string_view name);

/// Empties an object or an array. The destructor would first move every part to a list of its own.
void dismantle(nlohmann::json& tree) noexcept;

/// Dismantles a tree at the end of a scope.
class tree_guard {
public:
  explicit tree_guard(nlohmann::json& tree) : tree_(tree) {}
  ~tree_guard() { dismantle(tree_); }
  tree_guard(const tree_guard&) = delete;
  tree_guard& operator=(const tree_guard&) = delete;

private:
  nlohmann::json& tree_;
};

} // namespace troupe::api

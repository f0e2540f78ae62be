// What keeps many custom kinds small (docs/adr/0029): equal parts of their schemas are one type,
// and who holds a kind for long holds no other.
#pragma once

#include "config/schema/structural.hpp"

#include <forward_list>
#include <functional>

namespace troupe::schema {

using type_ptr = std::shared_ptr<const type>;

/// An arena for one type.
class type_home {
public:
  type& make_type() { return type_; }
  bounds& make_bounds() { return *(bounds_ = std::make_unique<bounds>()); }
  std::string_view keep(std::string text);
  /// These two replace what they kept before.
  std::span<const std::string_view> keep(const std::vector<std::string>& texts);
  std::span<const field> keep(std::vector<field> fields); // sorts them
  /// The type of a field or an element.
  const type* keep(type_ptr part) { return parts_.emplace_back(std::move(part)).get(); }

private:
  type type_;
  std::unique_ptr<bounds> bounds_;
  std::forward_list<std::string> texts_;
  std::vector<std::string_view> list_;
  std::vector<field> fields_;
  std::vector<type_ptr> parts_;
};

/// The type that was made for the same `content`, while anybody holds it; else the one that `make`
/// puts into a new home. Thread-safe.
type_ptr shared_type(std::string_view content, const std::function<void(type_home&)>& make);

/// As type_of_root(), for a kind that is served: its parts are shared types.
type_ptr shared_root(const nlohmann::json& schema, const type& meta, std::string_view name);

/// What keeps `of`, a resource of `all`, alive: the built-in kinds and its own definition's.
catalog_ptr catalog_for(const resource& of, const catalog_ptr& all);

} // namespace troupe::schema

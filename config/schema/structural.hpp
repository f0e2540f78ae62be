// Types made at run time, of the structural schemas that CustomResourceDefinitions bring.
#pragma once

#include "config/schema/bounds.hpp"
#include "config/schema/schema.hpp"

#include <nlohmann/json_fwd.hpp>

#include <list>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::schema {

/// What types, resources and their texts lie in; nothing in it moves.
class arena {
public:
  std::string_view keep(std::string text) { return texts_.emplace_back(std::move(text)); }
  std::span<const std::string_view> keep(const std::vector<std::string>& texts);
  std::span<const field> keep(std::vector<field> fields); // sorts them
  std::span<const column> keep(std::vector<column> columns);
  std::span<const subresource> keep(std::vector<subresource> all);
  type& make_type() { return types_.emplace_back(); }
  bounds& make_bounds() { return bounds_.emplace_back(); }
  resource& make_resource() { return resources_.emplace_back(); }

private:
  std::list<std::string> texts_;
  std::list<std::vector<std::string_view>> lists_;
  std::list<std::vector<field>> fields_;
  std::list<std::vector<column>> columns_;
  std::list<std::vector<subresource>> subresources_;
  std::list<type> types_;
  std::list<bounds> bounds_;
  std::list<resource> resources_;
};

/// The type of a whole object whose openAPIV3Schema is `schema` (a JSONSchemaProps, structural;
/// what is not is read as far as it can be). `meta` is the type of metadata. `name`: of the
/// definition.
const type* type_of_root(arena& in, const nlohmann::json& schema, const type& meta,
                         std::string_view name);

/// A schema as a root, without apiVersion, kind and metadata: what a default is checked by.
const type* type_of_part(arena& in, const nlohmann::json& schema, const type& meta);

} // namespace troupe::schema

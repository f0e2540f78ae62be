#include "actors/api/rules/runtime_class.hpp"

#include "actors/api/rules/container.hpp"

namespace troupe::rules {

void check_runtime_class(const json& tree, const json* /*old*/, field_errors& out) {
  const auto& overhead = member(member(tree, "overhead"), "podFixed");
  const field_path at{"overhead.podFixed"};
  check_amounts(overhead, at, out);
  check_resource_names(overhead, at, out);
}

} // namespace troupe::rules

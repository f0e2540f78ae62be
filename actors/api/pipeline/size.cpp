#include "actors/api/pipeline/size.hpp"

#include "config/api/tree.hpp"
#include "config/codec/json.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

struct size_limit {
  std::size_t usual;
  std::size_t with_status; // for subresources, and for updates by controllers
  std::size_t step;        // by which one write may grow an object that is over `usual` already
};

// A change must fit into one frame of a link between processes, which has 4 MiB.
constexpr size_limit limit_of_bytes{codec::max_body_bytes, codec::max_body_bytes + (512U << 10U),
                                    64U << 10U};
constexpr size_limit limit_of_parts{100'000, 120'000, 2'000};
constexpr std::size_t most_resource_names = 20'000; // in all maps of quantities of one object

/// `before`: the size of the stored object, 0 for none. One that an earlier release stored may be
/// of any size, and must still take a finalizer or a status.
std::size_t allowed_size(const context& c, const size_limit& limit, std::size_t before) {
  if (before > limit.with_status)
    return before + limit.step;
  if (before > 0 && (c.sub != nullptr || c.request.fence))
    return limit.with_status;
  return before > limit.usual ? std::min(before + limit.step, limit.with_status) : limit.usual;
}

std::size_t count_parts(const json& tree) {
  std::size_t count = 1;
  for (const auto& [name, part] : api::members_of(tree))
    if (part.is_structured())
      count += count_parts(part);
  for (const auto& part : api::elements_of(tree))
    if (part.is_structured())
      count += count_parts(part);
  return count;
}

std::size_t count_resource_names(const schema::type& of, const json& tree) {
  if (!tree.is_structured())
    return 0;
  if (of.what == schema::shape::map && of.element->what == schema::shape::quantity)
    return tree.size();
  std::size_t count = 0;
  for (auto part = tree.begin(); part != tree.end(); ++part) {
    const auto* field = tree.is_object() ? of.find(part.key()) : nullptr;
    if (const auto* type = field != nullptr ? field->of : of.element)
      count += count_resource_names(*type, *part);
  }
  return count;
}

failure oversized(const context& c, const json& tree, std::size_t size, std::string_view unit,
                  std::size_t allowed) {
  return {.reason = reason::too_large,
          .message = subject(c.of, tree.at("metadata").value("name", ""))
                     + " is too large: it would be stored with " + std::to_string(size) + " "
                     + std::string{unit} + ", more than the allowed " + std::to_string(allowed)
                     + "; split it into several objects"};
}

/// Every controller and node that reads the object parses each quantity. What is stored may stay,
/// and so may what controllers and status writes derive from it.
result<void> check_resource_names(const context& c, const json& tree, const found* old) {
  if (c.sub != nullptr || c.request.fence || c.of.custom)
    return {};
  auto count = count_resource_names(*c.of.of, tree);
  if (count <= most_resource_names
      || (old != nullptr && count <= count_resource_names(*c.of.of, old->tree)))
    return {};
  return oversized(c, tree, count, "resource names", most_resource_names);
}

} // namespace

result<void> check_part_count(const context& c, const json& tree, const found* old) {
  if (c.request.body.size() > most_resource_names) // a smaller one cannot bring so many
    CHECK_RETURN(check_resource_names(c, tree, old));
  auto count = count_parts(tree);
  if (count <= limit_of_parts.usual)
    return {};
  auto allowed = allowed_size(c, limit_of_parts, old != nullptr ? count_parts(old->tree) : 0);
  if (count > allowed)
    return oversized(c, tree, count, "objects and lists", allowed);
  return {};
}

result<std::string> bounded_bytes(context& c, const json& tree, std::string& owners,
                                  const found* old) {
  auto bytes = stored_bytes(c, tree, owners);
  if (bytes.size() <= limit_of_parts.usual) // no part is shorter than a byte
    return bytes;
  CHECK_RETURN(check_part_count(c, tree, old));
  if (c.request.body.size()
      <= most_resource_names) // a small patch may copy or add to what is there
    CHECK_RETURN(check_resource_names(c, tree, old));
  auto allowed = allowed_size(c, limit_of_bytes, old != nullptr ? old->record->value.size() : 0);
  if (bytes.size() <= allowed)
    return bytes;
  auto applies = c.request.verb == api::verb::patch && c.request.patch == api::patch_type::apply;
  if (!applies && !owners.empty())
    bytes = stored_bytes(c, tree, {});
  if (bytes.size() > allowed)
    return oversized(c, tree, bytes.size(), "bytes", allowed);
  owners.clear();
  c.warnings.emplace_back("metadata.managedFields is left out: the object is too large with it");
  return bytes;
}

} // namespace troupe::pipeline

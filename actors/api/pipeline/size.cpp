#include "actors/api/pipeline/size.hpp"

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
  for (const auto& part : tree)
    if (part.is_structured())
      count += count_parts(part);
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

} // namespace

result<void> check_part_count(const context& c, const json& tree, const found* old) {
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

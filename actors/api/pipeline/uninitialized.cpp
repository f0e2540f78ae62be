#include "actors/api/pipeline/uninitialized.hpp"

#include "config/api/peek.hpp"

#include <cstring>

namespace troupe::pipeline {

veil veil_of(std::string_view body) {
  constexpr std::string_view mark = R"("initializers":{)"; // found much faster than by peeking
  if (!memmem(body.data(), body.size(), mark.data(), mark.size())
      || !api::peek_raw(body, {"metadata", "initializers"}))
    return veil::none;
  return api::peek_raw(body, {"metadata", "ownerReferences"}) ? veil::owned : veil::whole;
}

veil sight_of(const api::request& r) {
  if (r.options.uninitialized || r.verb == api::verb::remove_collection)
    return veil::whole;
  if (!r.from.name.starts_with("system:troupe:"))
    return veil::none;
  // those that read metadata alone clear away: namespaces, definitions, garbage
  return r.answer.transform == api::wanted::transform::none ? veil::owned : veil::whole;
}

} // namespace troupe::pipeline

#include "actors/api/pipeline/uninitialized.hpp"

#include "config/api/peek.hpp"

namespace troupe::pipeline {

namespace {

/// False: surely not. The members of canonical metadata are sorted, so only the first few are read.
bool may_have_initializers(std::string_view body) {
  constexpr std::string_view head = R"(,"metadata":{)";
  auto at = body.find(head);
  if (at == body.npos)
    return true;
  for (at += head.size(); at + 1 < body.size() && body[at] == '"' && body[at + 1] <= 'i';) {
    if (body[at + 1] == 'i')
      return true;
    at = api::skip_value(body, api::skip_value(body, at) + 1) + 1;
  }
  return false;
}

} // namespace

veil veil_of(std::string_view body) {
  if (!may_have_initializers(body)
      || !api::peek_raw(body, {"metadata", "initializers"}).value_or("").starts_with('{'))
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

#include "actors/api/pipeline/splice.hpp"

#include "config/api/object.hpp"
#include "config/api/peek.hpp"

namespace troupe::pipeline {

std::string with_part(std::string_view body, std::string_view part, std::string_view instead) {
  auto start = static_cast<std::size_t>(part.data() - body.data());
  std::string out;
  out.reserve(body.size() - part.size() + instead.size());
  out.append(body.substr(0, start)).append(instead).append(body.substr(start + part.size()));
  return out;
}

std::string with_member(std::string_view object, std::string_view name, std::string_view value) {
  auto member = "\"" + std::string{name} + "\":" + std::string{value};
  std::size_t at = 1;
  while (at < object.size() && object[at] == '"') {
    auto colon = api::skip_value(object, at);
    auto key = object.substr(at + 1, colon - at - 2);
    if (key > name)
      return with_part(object, object.substr(at, 0), member + ",");
    auto end = api::skip_value(object, colon + 1);
    if (key == name)
      return with_part(object, object.substr(at, end - at), member);
    at = end + 1;
  }
  return with_part(object, object.substr(object.size() - 1, 0), at == 1 ? member : "," + member);
}

std::string with_head(std::string_view body, const nlohmann::json& head, std::string_view owners) {
  auto was = api::peek_raw(body, {"metadata"});
  invariant(was.has_value(), "a canonical body has metadata");
  auto out = api::encode(head, owners);
  out.pop_back(); // the object goes on
  out.append(body.substr(static_cast<std::size_t>(was->data() - body.data()) + was->size()));
  return out;
}

} // namespace troupe::pipeline

#include "actors/kubelet/references/content.hpp"

#include "actors/kubelet/pod/base64.hpp"
#include "config/api/peek.hpp"
#include "config/base/effort.hpp"

#include <nlohmann/json.hpp>

#include <charconv>
#include <utility>

namespace troupe::kubelet::referenced {
namespace {

references::mapped_type keys_in(const nlohmann::json& object, const char* field, bool encoded) {
  references::mapped_type out;
  auto all = object.find(field);
  if (all == object.end() || !all->is_object())
    return out;
  for (const auto& [key, value] : all->items())
    if (const auto* text = value.get_ptr<const std::string*>())
      out.emplace(key, encoded ? from_base64(*text) : *text);
  return out;
}

} // namespace

content_ptr read_content(bool secret, std::string_view body, revision version) {
  auto out = std::make_shared<content>();
  auto named = api::peek_text(body, {"metadata", "resourceVersion"});
  auto number = raw(version);
  std::from_chars(named.data(), named.data() + named.size(), number);
  out->version = revision{number};
  effort::parsed(body.size());
  const auto object = nlohmann::json::parse(body, nullptr, false);
  auto immutable = object.find("immutable");
  out->immutable = immutable != object.end() && *immutable == true;
  out->data = keys_in(object, "data", secret);
  out->binary = keys_in(object, "binaryData", true);
  return out;
}

last_known::verdict last_known::take(content_ptr now, revision at) {
  auto same =
    now && value_ ? now->data == value_->data && now->binary == value_->binary : now == value_;
  value_ = std::move(now);
  version_ = at;
  return std::exchange(known_, true) && !same ? verdict::changed : verdict::same;
}

last_known::verdict last_known::end_read(content_ptr found) {
  if (!found) // "not found" has no version to compare with the event's
    return overtaken_ && value_ ? verdict::unsure : take(nullptr, version_);
  // Without an event in between, a lower version is the newest too: the store was restored.
  auto at = found->version;
  if (overtaken_ ? at <= version_ : value_ && at == version_)
    return verdict::same;
  return take(std::move(found), at);
}

last_known::verdict last_known::take_event(content_ptr now, revision at) {
  if (at <= version_)
    return verdict::same;
  overtaken_ = true;
  return take(std::move(now), at);
}

} // namespace troupe::kubelet::referenced

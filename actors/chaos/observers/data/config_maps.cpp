#include "actors/chaos/observers/data/config_maps.hpp"

#include "config/codec/member.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::chaos::data {
namespace {

using nlohmann::json;

json tree_of(std::string_view text) { return json::parse(text, nullptr, false); }

using codec::member;

std::string_view string_in(const json& tree, const char* key) {
  const auto* text = member(tree, key).get_ptr<const std::string*>();
  return text == nullptr ? std::string_view{} : *text;
}

/// Of a string of digits; else 0.
std::uint64_t number_in(const json& tree, const char* key) {
  const auto text = string_in(tree, key);
  std::uint64_t out = 0;
  const auto* end = text.data() + text.size();
  return std::from_chars(text.data(), end, out).ptr == end ? out : 0;
}

item item_of(const json& object) {
  const auto& meta = member(object, "metadata");
  return {.name = std::string{string_in(meta, "name")},
          .version = number_in(meta, "resourceVersion"),
          .value = number_in(member(object, "data"), "v")};
}

bool is_whole(const item& one) { return !one.name.empty() && one.version != 0; }

std::string in_quotes(std::uint64_t number) { return '"' + std::to_string(number) + '"'; }

std::string body_of(const item& one) {
  return R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" + one.name + '"'
         + (one.version == 0 ? "" : R"(,"resourceVersion":)" + in_quotes(one.version))
         + R"(,"labels":{"chaos-data":"yes"}},"data":{"v":)" + in_quotes(one.value) + "}}";
}

} // namespace

std::optional<item> read_item(std::string_view text) {
  auto out = item_of(tree_of(text));
  return is_whole(out) ? std::optional{std::move(out)} : std::nullopt;
}

std::optional<listing> read_listing(std::string_view text) {
  const auto tree = tree_of(text);
  listing out{.version = number_in(member(tree, "metadata"), "resourceVersion")};
  if (out.version == 0 || !member(tree, "items").is_array())
    return std::nullopt;
  for (const auto& object : member(tree, "items")) {
    const auto one = item_of(object);
    if (!is_whole(one) || !out.items.emplace(one.name, one).second)
      return std::nullopt;
  }
  return out;
}

std::optional<news> read_news(std::string_view text) {
  // In the order of news::kind.
  static constexpr std::array<std::string_view, 4> types{"ADDED", "MODIFIED", "DELETED",
                                                         "BOOKMARK"};
  const auto tree = tree_of(text);
  const auto& object = member(tree, "object");
  const auto type = string_in(tree, "type");
  if (type == "ERROR")
    return news{.what = member(object, "code") == 410 ? news::kind::expired : news::kind::error};
  const auto* found = std::ranges::find(types, type);
  if (found == types.end())
    return std::nullopt;
  news out{.what = static_cast<news::kind>(found - types.begin()), .of = item_of(object)};
  if (out.what == news::kind::bookmark ? out.of.version == 0 : !is_whole(out.of))
    return std::nullopt;
  return out;
}

fate fate_of(const result<answer>& told) {
  if (!told)
    return told.error().reason == reason::unavailable ? fate::not_done : fate::unknown;
  if (told->code / 100 == 2)
    return fate::done;
  const bool refused =
    (told->code / 100 == 4 && told->code != 408) || told->code == 503 || told->code == 507;
  return refused ? fate::not_done : fate::unknown;
}

std::string text_of(const result<answer>& told) {
  constexpr std::size_t longest = 200;
  auto out =
    told ? std::to_string(told->code) + " " + std::string{string_in(tree_of(told->body), "message")}
         : told.error().message;
  auto end = std::min(out.size(), longest);
  while (end > 0 && end < out.size() && (static_cast<unsigned char>(out[end]) & 0xc0U) == 0x80U)
    --end; // not within a character
  out.resize(end);
  return out;
}

config_maps::config_maps(const std::string& ns)
    : path_("/api/v1/namespaces/" + ns + "/configmaps") {}

call config_maps::list() const { return {.target = path_ + "?labelSelector=chaos-data"}; }

call config_maps::watch(std::uint64_t after) const {
  return {.target = list().target + "&watch=true&allowWatchBookmarks=true&resourceVersion="
                    + std::to_string(after)};
}

call config_maps::get(const std::string& name) const { return {.target = path_ + "/" + name}; }

call config_maps::create(const std::string& name, std::uint64_t value) const {
  return {.method = "POST", .target = path_, .body = body_of({name, 0, value})};
}

call config_maps::write(const std::string& name, std::uint64_t value) const {
  return {.method = "PATCH",
          .target = path_ + "/" + name,
          .body = R"({"data":{"v":)" + in_quotes(value) + "}}",
          .content_type = "application/merge-patch+json"};
}

call config_maps::replace(const item& seen, std::uint64_t value) const {
  return {.method = "PUT",
          .target = path_ + "/" + seen.name,
          .body = body_of({seen.name, seen.version, value})};
}

call config_maps::test_and_set(const item& seen, std::uint64_t value) const {
  return {.method = "PATCH",
          .target = path_ + "/" + seen.name,
          .body = R"([{"op":"test","path":"/data/v","value":)" + in_quotes(seen.value)
                  + R"(},{"op":"replace","path":"/data/v","value":)" + in_quotes(value) + "}]",
          .content_type = "application/json-patch+json"};
}

call config_maps::remove(const item& seen) const {
  call out{.method = "DELETE", .target = path_ + "/" + seen.name};
  if (seen.version != 0)
    out.body = R"({"apiVersion":"v1","kind":"DeleteOptions","preconditions":{"resourceVersion":)"
               + in_quotes(seen.version) + "}}";
  return out;
}

} // namespace troupe::chaos::data

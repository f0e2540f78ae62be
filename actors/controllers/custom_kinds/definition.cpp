#include "actors/controllers/custom_kinds/definition.hpp"

#include "config/api/peek.hpp"
#include "config/codec/member.hpp"

#include <nlohmann/json.hpp>

namespace troupe::custom_kinds {
namespace {

using codec::member;
using nlohmann::json;

std::string word_of(const json& of, const char* key) {
  const auto& at = member(of, key);
  return at.is_string() ? at.get<std::string>() : std::string{};
}

/// The elements of a JSON array without spaces, as they stand there.
std::vector<std::string_view> elements(std::string_view array) {
  std::vector<std::string_view> out;
  for (std::size_t at = 1; at < array.size() && array[at] != ']';) {
    auto end = api::skip_value(array, at);
    if (end == at)
      break; // no array of ours
    out.push_back(array.substr(at, end - at));
    at = end < array.size() && array[end] == ',' ? end + 1 : end;
  }
  return out;
}

/// The stored version while it is served, or the first that is; the stored one when none is.
/// Those that are come into `served`.
std::string best_version(std::string_view versions, std::vector<std::string>& served) {
  std::string stored;
  for (auto v : elements(versions)) {
    auto name = api::peek_text(v, {"name"});
    if (api::peek_text(v, {"storage"}) == "true")
      stored = name;
    if (api::peek_text(v, {"served"}) == "true")
      served.push_back(name);
  }
  return served.empty() || std::ranges::count(served, stored) > 0 ? stored : served.front();
}

} // namespace

result<definition> definition::from(const api::object& o) {
  definition out;
  out.meta = o.meta;
  auto spec = api::peek_raw(*o.body, {"spec"}).value_or("{}");
  out.group = api::peek_text(spec, {"group"});
  out.namespaced = api::peek_text(spec, {"scope"}) == "Namespaced";
  out.names = api::peek_raw(spec, {"names"}).value_or("{}");
  out.status = api::peek_raw(*o.body, {"status"}).value_or("");
  auto status = json::parse(out.status, nullptr, false);
  const auto& accepted = member(status, "acceptedNames");
  out.kind = word_of(accepted, "kind");
  out.list_kind = word_of(accepted, "listKind");
  out.plural = word_of(accepted, "plural");
  if (auto singular = word_of(accepted, "singular"); !singular.empty())
    out.others.push_back(std::move(singular));
  for (const auto& s : member(accepted, "shortNames"))
    if (s.is_string())
      out.others.push_back(s.get<std::string>());
  for (const auto& c : member(status, "conditions")) {
    auto type = word_of(c, "type");
    out.established |= type == "Established" && word_of(c, "status") == "True";
    out.refused |= type == "NamesAccepted" && word_of(c, "status") == "False";
  }
  if (!out.established)
    return out;
  if (auto version = best_version(api::peek_raw(spec, {"versions"}).value_or("[]"), out.served);
      !version.empty())
    out.objects =
      control::resource{out.group, std::move(version), api::peek_text(out.names, {"plural"})};
  return out;
}

} // namespace troupe::custom_kinds

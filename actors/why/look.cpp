#include "actors/why/look.hpp"

#include "config/api/object.hpp"
#include "config/codec/member.hpp"

#include <algorithm>
#include <array>

namespace troupe::why {
namespace {

const json no_entries = json::array();

/// One digit behind the point, if it says something.
std::string with_tenth(std::int64_t tenths) {
  auto out = std::to_string(tenths / 10);
  return tenths % 10 == 0 ? out : out + "." + std::to_string(std::abs(tenths % 10));
}

} // namespace

const json& at(const json& tree, steps path) {
  const auto* here = &tree;
  for (auto key : path)
    here = &codec::member(*here, key);
  return *here;
}

std::string text(const json& tree, steps path) {
  const auto& found = at(tree, path);
  if (found.is_string())
    return found.get<std::string>();
  return found.is_number() || found.is_boolean() ? found.dump() : std::string{};
}

std::int64_t number(const json& tree, steps path, std::int64_t absent) {
  const auto& found = at(tree, path);
  return found.is_number() ? found.get<std::int64_t>() : absent;
}

bool flag(const json& tree, steps path) {
  const auto& found = at(tree, path);
  return found.is_boolean() && found.get<bool>();
}

const json& list(const json& tree, steps path) {
  const auto& found = at(tree, path);
  return found.is_array() ? found : no_entries;
}

std::optional<instant> time(const json& tree, steps path) {
  auto read = api::parse_time(text(tree, path));
  return read ? std::optional{*read} : std::nullopt;
}

std::string name_of(const json& object) { return text(object, {"metadata", "name"}); }
std::string namespace_of(const json& object) { return text(object, {"metadata", "namespace"}); }
bool is_deleted(const json& object) {
  return !at(object, {"metadata", "deletionTimestamp"}).is_null();
}

const json* condition(const json& object, std::string_view type) {
  for (const auto& c : list(object, {"status", "conditions"}))
    if (text(c, {"type"}) == type)
      return &c;
  return nullptr;
}

bool holds(const json& object, std::string_view condition_type) {
  const auto* found = condition(object, condition_type);
  return found != nullptr && text(*found, {"status"}) == "True";
}

const json* controller_of(const json& object) {
  for (const auto& o : list(object, {"metadata", "ownerReferences"}))
    if (flag(o, {"controller"}))
      return &o;
  return nullptr;
}

bool has_labels(const json& labels, const json& wanted) {
  return wanted.is_object()
         && std::all_of(wanted.items().begin(), wanted.items().end(), [&](const auto& w) {
              return labels.is_object() && labels.contains(w.key())
                     && labels.at(w.key()) == w.value();
            });
}

std::string listed(const std::vector<std::string>& names, std::size_t most) {
  std::string out;
  auto shown = names.size() <= most + 1 ? names.size() : most; // "and 1 more" is no shorter
  for (std::size_t i = 0; i < shown; ++i)
    out += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  return shown == names.size() ? out
                               : out + " and " + std::to_string(names.size() - shown) + " more";
}

std::string counted(std::size_t n, std::string_view one) {
  return std::to_string(n) + " " + std::string{one} + (n == 1 ? "" : "s");
}

std::string cpu_text(std::int64_t milli) {
  return milli % 100 == 0 ? with_tenth(milli / 100) : std::to_string(milli) + "m";
}

std::string bytes_text(std::int64_t amount) {
  constexpr std::array units{"", "Ki", "Mi", "Gi", "Ti", "Pi"};
  std::size_t unit = 0;
  std::int64_t of_one = 1;
  while (unit + 1 < units.size() && std::abs(amount) >= of_one * 1024) {
    of_one *= 1024;
    ++unit;
  }
  auto tenths = amount / of_one * 10 + amount % of_one * 10 / of_one;
  return with_tenth(std::abs(tenths) >= 1000 ? tenths / 10 * 10 : tenths) + units.at(unit);
}

std::string lower(std::string text) {
  for (char& c : text)
    c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

std::string labels_text(const json& labels) {
  std::string out;
  if (labels.is_object())
    for (const auto& [key, value] : labels.items())
      out += (out.empty() ? "" : ",") + key + "="
             + (value.is_string() ? value.get<std::string>() : value.dump());
  return out;
}

std::string cut(std::string text, std::size_t most) {
  if (text.size() <= most)
    return text;
  while (most > 0 && (static_cast<unsigned char>(text[most]) & 0xC0U) == 0x80U)
    --most; // not within a character
  return text.substr(0, most) + "...";
}

} // namespace troupe::why

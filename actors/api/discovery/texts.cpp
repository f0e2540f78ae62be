#include "actors/api/discovery/texts.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

namespace troupe::discovery::texts {
namespace {

using text_pair = std::pair<std::string_view, std::string_view>;
/// Group and name, without a version.
using type_key = text_pair;

constexpr type_key any_kind{"shared", "Kind"};
constexpr type_key any_list{"shared", "List"};

struct entry {
  std::string_view text;
  type_key like;                 // has the fields that this one lacks; empty: none
  std::vector<text_pair> fields; // name and text
};

/// Before and after the first `mark`; without one, all is before.
text_pair cut(std::string_view text, std::string_view mark) {
  const auto at = text.find(mark);
  if (at == std::string_view::npos)
    return {text, {}};
  return {text.substr(0, at), text.substr(at + mark.size())};
}

/// A line that is malformed or said twice ends up unused, which the unit test tells.
std::map<type_key, entry> make_index(std::string_view rest) {
  std::map<type_key, entry> out;
  std::string_view group;
  entry* current = nullptr;
  while (!rest.empty()) {
    const auto [line, after] = cut(rest, "\n");
    rest = after;
    if (line.empty() || line.starts_with('#'))
      continue;
    if (line.starts_with('[')) {
      group = cut(line.substr(1), "]").first;
    } else if (line.starts_with("  ") && current != nullptr) {
      current->fields.push_back(cut(line.substr(2), ": "));
    } else {
      const auto [name, like] = cut(cut(line, ":").first, " < ");
      current = &out[{group, name}];
      *current = {.text = cut(line, ": ").second, .like = cut(like, ".")};
    }
  }
  return out;
}

const entry* entry_of(const type_key& key) {
  static const auto index = make_index(source());
  const auto at = index.find(key);
  return at == index.end() ? nullptr : &at->second;
}

/// io.k8s.api.apps.v1.Deployment is apps and Deployment.
type_key key_of(const schema::type& of) {
  auto rest = of.name;
  auto take_last = [&rest] {
    const auto dot = rest.rfind('.');
    return std::exchange(rest, rest.substr(0, dot)).substr(dot + 1); // npos + 1 is 0
  };
  const auto name = take_last();
  const auto before = take_last();
  const bool is_version = before.size() > 1 && before[0] == 'v' && std::isdigit(before[1]) != 0;
  if (name.ends_with("List") && of.find("items") != nullptr)
    return any_list;
  return {is_version ? take_last() : before, name};
}

std::string_view field_text(const type_key& key, std::string_view field) {
  for (const auto* in = entry_of(key); in != nullptr; in = entry_of(in->like))
    if (auto at = std::ranges::find(in->fields, field, &text_pair::first); at != in->fields.end())
      return at->second;
  return {};
}

} // namespace

std::string_view of_type(const schema::type& of) {
  const auto* found = entry_of(key_of(of));
  return found == nullptr ? std::string_view{} : found->text;
}

std::string_view of_field(const schema::type& of, std::string_view field) {
  const auto own = field_text(key_of(of), field);
  return own.empty() && !of.kinds.empty() ? of_any_kind(field) : own;
}

std::string_view of_any_kind(std::string_view field) { return field_text(any_kind, field); }

} // namespace troupe::discovery::texts

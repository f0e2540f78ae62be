#include "actors/api/pipeline/spelling.hpp"

#include "actors/api/rules/checks.hpp"
#include "config/api/tree.hpp"

namespace troupe::pipeline {
namespace {

using nlohmann::json;

bool is_blank(const schema::field* f, const json& value) {
  if (f == nullptr || f->required || f->zero_is_set)
    return false;
  switch (f->of->what) {
  case schema::shape::string:
  case schema::shape::bytes:
    return value.is_string() && value.get_ref<const std::string&>().empty();
  case schema::shape::integer: return value == 0;
  case schema::shape::boolean: return value == false;
  case schema::shape::quantity:
    return f->name == "divisor" && value == "0"; // typed clients add these
  default: return f->name == "metadata" && value.empty();
  }
}

void spell_members(const schema::type& of, json& now, const json& old);

void spell_as(const schema::type& of, json& now, const json& old) {
  if (!now.is_structured() || now.type() != old.type())
    return;
  if (of.what == schema::shape::object && now.is_object()) {
    spell_members(of, now, old);
  } else if (of.what == schema::shape::array && now.is_array()) {
    for (std::size_t i = 0; i < std::min(now.size(), old.size()); ++i)
      if (rules::text_of(now[i], "name") == rules::text_of(old[i], "name"))
        spell_as(*of.element, now[i], old[i]);
  } else if (of.what == schema::shape::map) {
    for (const auto& [key, value] : now.items())
      spell_as(*of.element, value, rules::member(old, key));
  }
}

/// Both are sorted by name, so they are read side by side.
void spell_members(const schema::type& of, json& now, const json& old) {
  auto& members = now.get_ref<json::object_t&>();
  auto at = members.begin();
  auto pass_new_one = [&] {
    at = is_blank(of.find(at->first), at->second) ? members.erase(at) : std::next(at);
  };
  for (const auto& [key, was] : api::members_of(old)) {
    while (at != members.end() && api::compare_names(at->first, key) < 0)
      pass_new_one();
    if (at == members.end() || at->first != key) {
      if (is_blank(of.find(key), was))
        members.emplace_hint(at, key, was);
      continue;
    }
    if (const auto* f = was.is_structured() ? of.find(key) : nullptr)
      spell_as(*f->of, at->second, was);
    ++at;
  }
  while (at != members.end())
    pass_new_one();
}

} // namespace

void keep_spelling(const schema::resource& of, json& tree, const json& old) {
  if (of.custom != nullptr || (of.version != "v1" && of.version != "v2"))
    return;
  for (auto& [key, part] : tree.get_ref<json::object_t&>())
    if (const auto* f = of.of->find(key);
        f != nullptr && key != "metadata" && key != "status" && part != rules::member(old, key))
      spell_as(*f->of, part, rules::member(old, key));
}

} // namespace troupe::pipeline

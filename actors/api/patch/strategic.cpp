// Strategic merge patch: which lists merge, and by which key, is told by the schema.
#include "actors/api/patch/doubled.hpp"
#include "actors/api/patch/element_order.hpp"
#include "actors/api/patch/patch.hpp"
#include "config/api/tree.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <unordered_set>

namespace troupe::patch {
namespace {

using json = nlohmann::json;
using schema::patch_strategy;

constexpr std::string_view directive = "$patch";
constexpr std::string_view retain_keys = "$retainKeys";
constexpr std::string_view set_order = "$setElementOrder/";
constexpr std::string_view delete_from = "$deleteFromPrimitiveList/";

/// Bytes of entries that a patch merges into more than once. All its other work is linear.
constexpr std::size_t most_merged_again = 4U << 20U;

failure bad_patch(std::string message) {
  return {.reason = reason::bad_request, .message = std::move(message)};
}

bool starts_with(std::string_view s, std::string_view prefix) {
  return s.substr(0, prefix.size()) == prefix;
}

bool is_directive(std::string_view key) {
  return key.starts_with('$')
         && (key == directive || key == retain_keys || starts_with(key, set_order)
             || starts_with(key, delete_from));
}

/// What the schema says of a member: its type and how its list or map merges.
struct member_rule {
  const schema::type* of = nullptr; // null: unknown, maps merge and lists are replaced
  bool replace = false;             // of a map
  bool merge = false;               // of a list
  std::string_view merge_key;
};

member_rule rule_of(const schema::type* parent, std::string_view key) {
  if (!parent)
    return {};
  if (parent->what == schema::shape::map)
    return {.of = parent->element};
  const auto* f = parent->what == schema::shape::object ? parent->find(key) : nullptr;
  if (!f)
    return {};
  return {.of = f->of,
          .replace = f->strategy == patch_strategy::replace,
          .merge = f->strategy == patch_strategy::merge
                   || f->strategy == patch_strategy::merge_retain_keys,
          .merge_key = f->merge_key};
}

/// The value of a patch that meets nothing in the target: no nulls, no directives. Null: it was an
/// order about what is not there.
json without_directives(const json& patch) {
  if (patch.is_array()) {
    auto out = json::array();
    for (const auto& entry : api::elements_of(patch))
      if (auto kept = without_directives(entry); entry.is_null() || !kept.is_null())
        out.push_back(std::move(kept));
    return out;
  }
  if (!patch.is_object())
    return patch;
  if (api::member_at(patch, directive) != nullptr)
    return nullptr;
  json out(json::value_t::object);
  auto& members = out.get_ref<json::object_t&>();
  for (const auto& [key, value] : api::members_of(patch)) {
    if (is_directive(key) || value.is_null())
      continue;
    if (!value.is_structured())
      members.emplace_hint(members.end(), key, value);
    else if (auto kept = without_directives(value); !kept.is_null())
      members.emplace_hint(members.end(), key, std::move(kept));
  }
  return out;
}

result<json> merge_map(json target, const json& patch, const schema::type* of, std::size_t& again);

result<void> keep_only(json& target, const json& patch, const json& keys) {
  if (!keys.is_array())
    return bad_patch("invalid patch format of retainKeys");
  const auto names = places_in(keys, {});
  auto listed = [&](const std::string& key) { return names.contains(identity_of(key, {})); };
  for (const auto& [key, value] : patch.items())
    if (!is_directive(key) && !value.is_null() && !listed(key))
      return bad_patch("invalid patch format of retainKeys: the patch sets " + key
                       + ", which the list does not name");
  for (auto at = target.begin(); at != target.end();)
    at = listed(at.key()) ? std::next(at) : target.erase(at);
  return {};
}

failure no_merge_key(const json& entry, std::string_view key) {
  return bad_patch("map: " + entry.dump()
                   + " does not contain declared merge key: " + std::string{key});
}

/// A list of objects, entry by entry. `$patch: replace` anywhere in it replaces the whole list.
result<json> merge_objects(json target, const json& patch, const schema::type* element,
                           std::string_view key, std::size_t& again) {
  std::unordered_set<std::string> deleted;
  std::vector<const json*> additions;
  auto replace = false;
  for (const auto& entry : api::elements_of(patch)) {
    if (!entry.is_object())
      return bad_patch("a list of objects cannot be merged with " + entry.dump());
    const auto* kind = api::member_at(entry, directive);
    if (kind == nullptr) {
      additions.push_back(&entry);
    } else if (*kind == "delete") {
      auto id = entry.find(key);
      if (id == entry.end())
        return no_merge_key(entry, key);
      deleted.insert(identity_of(entry, key));
    } else if (*kind == "replace") {
      replace = true;
    } else if (*kind == "merge") {
      return bad_patch("merging lists cannot yet be specified in the patch");
    } else {
      return bad_patch("unknown patch type: " + kind->dump() + " in map: " + entry.dump());
    }
  }
  if (replace) {
    api::dismantle(target);
    for (const auto* entry : additions)
      target.push_back(without_directives(*entry));
    return target;
  }
  if (!deleted.empty())
    std::erase_if(target.get_ref<json::array_t&>(),
                  [&](const json& e) { return deleted.contains(identity_of(e, key)); });
  auto places = places_in(target, key);
  std::unordered_set<std::size_t> touched;
  for (const auto* addition : additions) {
    const auto& entry = *addition;
    if (api::member_at(entry, key) == nullptr)
      return no_merge_key(entry, key);
    auto [place, fresh] = places.emplace(identity_of(entry, key), target.size());
    auto first = touched.insert(place->second).second;
    if (fresh) {
      target.push_back(without_directives(entry));
      continue;
    }
    auto& found = target[place->second];
    if (!first && (again += found.dump().size()) > most_merged_again)
      return bad_patch("the patch names the entry " + std::string{key} + place->first
                       + " of a list too often; name each entry once");
    OR_RETURN(found, merge_map(std::move(found), entry, element, again));
  }
  return target;
}

json merge_primitives(const json& target, const json& patch) {
  std::unordered_set<std::string> seen;
  auto out = json::array();
  for (const auto* list : {&target, &patch})
    for (const auto& entry : *list)
      if (seen.insert(identity_of(entry, {})).second)
        out.push_back(entry);
  return out;
}

/// `order`: what `$setElementOrder` names; null: nothing does.
result<json> merge_list(json target, const json& patch, const member_rule& rule,
                        std::size_t& again, const json& order = {}) {
  if (!rule.merge)
    return without_directives(patch);
  auto objects =
    (!target.empty() && target[0].is_object()) || (!patch.empty() && patch[0].is_object());
  if (!objects)
    return in_order(merge_primitives(target, patch), patch, places_in(target, {}), {});
  if (rule.merge_key.empty())
    return bad_patch("cannot merge lists without merge key");
  const auto* element = rule.of ? rule.of->element : nullptr;
  const auto live = places_in(target, rule.merge_key);
  auto rest = order.is_array() ? patch : json();
  if (order.is_array())
    CHECK_RETURN(
      merge_doubled(target, rest, rule.merge_key, order, [&](json entry, const json& one) {
        return merge_map(std::move(entry), one, element, again);
      }));
  OR_RETURN(auto merged, merge_objects(std::move(target), order.is_array() ? rest : patch, element,
                                       rule.merge_key, again));
  return in_order(std::move(merged), patch, live, rule.merge_key);
}

/// `$setElementOrder/KEY` together with the patch's own list of that key.
result<void> merge_ordered(json& target, const json& patch, const std::string& key,
                           const json& order, const member_rule& rule, std::size_t& again) {
  if (!order.is_array())
    return bad_patch("invalid patch format of setElementOrder list");
  const auto live = target.contains(key) ? target[key] : json();
  auto list = patch.find(key);
  auto patched = list != patch.end() && list->is_array();
  if (patched && !follows_order(*list, order, rule.merge_key))
    return bad_patch("The order in patch list:\n" + list->dump()
                     + "\n doesn't match $setElementOrder list:\n" + order.dump() + "\n");
  if (!live.is_array() && !patched)
    return {};
  auto merged = live.is_array() ? live : without_directives(*list);
  if (live.is_array() && patched) {
    OR_RETURN(merged, merge_list(live, *list, rule, again, order));
  }
  target[key] = in_order(std::move(merged), order, places_in(live, rule.merge_key), rule.merge_key);
  return {};
}

void delete_primitives(json& target, const std::string& key, const json& values) {
  auto list = target.find(key);
  if (list == target.end() || !list->is_array())
    return;
  const auto gone = places_in(values, {});
  std::erase_if(list->get_ref<json::array_t&>(),
                [&](const json& entry) { return gone.contains(identity_of(entry, {})); });
}

void set_member(json& target, const std::string& key, json value) {
  if (value.is_null())
    target.erase(key);
  else
    target[key] = std::move(value);
}

result<void> merge_member(json& target, const std::string& key, const json& value,
                          const schema::type* of, std::size_t& again) {
  auto* old = api::member_at(target, key);
  if (old == nullptr && value.is_null())
    return {};
  if (old == nullptr || old->type() != value.type() || value.is_null()) {
    set_member(target, key, without_directives(value));
    return {};
  }
  if (!value.is_structured()) {
    *old = value;
    return {};
  }
  auto rule = rule_of(of, key);
  if (value.is_object() && !rule.replace) {
    OR_RETURN(*old, merge_map(std::move(*old), value, rule.of, again));
  } else if (value.is_array()) {
    OR_RETURN(*old, merge_list(std::move(*old), value, rule, again));
  } else {
    set_member(target, key, without_directives(value));
  }
  return {};
}

result<json> merge_map(json target, const json& patch, const schema::type* of, std::size_t& again) {
  if (const auto* kind = api::member_at(patch, directive)) {
    if (*kind != "replace" && *kind != "delete")
      return bad_patch("unknown patch type: " + kind->dump() + " in map: " + patch.dump());
    return *kind == "delete" ? json::object() : without_directives([&] {
      auto rest = patch;
      rest.erase(std::string{directive});
      return rest;
    }());
  }
  if (const auto* keys = api::member_at(patch, retain_keys))
    CHECK_RETURN(keep_only(target, patch, *keys));
  std::set<std::string> ordered;
  for (const auto& [name, order] : api::members_of(patch)) {
    if (!starts_with(name, set_order))
      continue;
    auto key = name.substr(set_order.size());
    CHECK_RETURN(merge_ordered(target, patch, key, order, rule_of(of, key), again));
    ordered.insert(std::move(key));
  }
  for (const auto& [key, value] : api::members_of(patch)) {
    if (starts_with(key, delete_from)) {
      if (!value.is_array())
        return bad_patch("invalid patch format of primitive list");
      delete_primitives(target, key.substr(delete_from.size()), value);
      continue;
    }
    auto done = value.is_array() && ordered.contains(key);
    if (!is_directive(key) && !done)
      CHECK_RETURN(merge_member(target, key, value, of, again));
  }
  return target;
}

} // namespace

result<json> apply_strategic(json target, const json& patch, const schema::type& of) {
  if (!patch.is_object())
    return bad_patch("a strategic merge patch must be an object");
  if (!target.is_object())
    target = json::object();
  std::size_t again = 0;
  return merge_map(std::move(target), patch, &of, again);
}

} // namespace troupe::patch

#include "actors/api/patch/element_order.hpp"

#include "config/api/json_text.hpp"
#include "config/api/tree.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <vector>

namespace troupe::patch {
namespace {

using json = nlohmann::json;

constexpr std::size_t nowhere = static_cast<std::size_t>(-1);

std::size_t index_in(const first_places& list, const std::string& identity) {
  auto at = list.find(identity);
  return at == list.end() ? nowhere : at->second;
}

struct placed {
  json* entry;
  std::size_t wanted;
  std::size_t live;
};

} // namespace

std::string identity_of(const json& entry, std::string_view key) {
  std::string out;
  if (key.empty() || !entry.is_object())
    api::append_tree(out, entry);
  else if (const auto* value = api::member_at(entry, key))
    api::append_tree(out += '=', *value);
  return out;
}

first_places places_in(const json& list, std::string_view key) {
  first_places out;
  const auto& entries = api::elements_of(list);
  for (std::size_t i = 0; i < entries.size(); ++i)
    if (auto identity = identity_of(entries[i], key); !identity.empty())
      out.emplace(std::move(identity), i);
  return out;
}

json in_order(json merged, const json& wanted, const first_places& live, std::string_view key) {
  if (merged.size() < 2)
    return merged;
  std::vector<placed> named;
  std::vector<placed> others;
  const auto in_wanted = places_in(wanted, key);
  for (auto& entry : merged.get_ref<json::array_t&>()) {
    auto identity = identity_of(entry, key);
    auto at = index_in(in_wanted, identity);
    auto was = index_in(live, identity);
    (at == nowhere ? others : named).push_back({&entry, at, was});
  }
  std::stable_sort(named.begin(), named.end(),
                   [](const placed& a, const placed& b) { return a.wanted < b.wanted; });
  std::stable_sort(others.begin(), others.end(),
                   [](const placed& a, const placed& b) { return a.live < b.live; });
  json::array_t out;
  out.reserve(merged.size());
  auto other = others.begin();
  for (auto& n : named) {
    for (; other != others.end() && n.live != nowhere && other->live < n.live; ++other)
      out.push_back(std::move(*other->entry));
    out.push_back(std::move(*n.entry));
  }
  for (; other != others.end(); ++other)
    out.push_back(std::move(*other->entry));
  return out;
}

bool follows_order(const json& list, const json& order, std::string_view key) {
  const auto places = places_in(order, key);
  std::size_t last = 0;
  for (const auto& entry : list) {
    if (entry.is_object() && entry.contains("$patch"))
      continue;
    auto at = index_in(places, identity_of(entry, key));
    if (at == nowhere || at < last)
      return false;
    last = at;
  }
  return true;
}

} // namespace troupe::patch

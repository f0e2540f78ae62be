#include "actors/api/patch/element_order.hpp"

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
  json entry;
  std::size_t wanted;
  std::size_t live;
};

} // namespace

std::string identity_of(const json& entry, std::string_view key) {
  if (key.empty() || !entry.is_object())
    return entry.dump();
  auto at = entry.find(key);
  return at == entry.end() ? std::string{} : "=" + at->dump();
}

first_places places_in(const json& list, std::string_view key) {
  first_places out;
  if (list.is_array())
    for (std::size_t i = 0; i < list.size(); ++i)
      if (auto identity = identity_of(list[i], key); !identity.empty())
        out.emplace(std::move(identity), i);
  return out;
}

json in_order(json merged, const json& wanted, const json& live, std::string_view key) {
  std::vector<placed> named;
  std::vector<placed> others;
  const auto in_wanted = places_in(wanted, key);
  const auto in_live = places_in(live, key);
  for (auto& entry : merged) {
    auto identity = identity_of(entry, key);
    auto at = index_in(in_wanted, identity);
    auto was = index_in(in_live, identity);
    (at == nowhere ? others : named).push_back({std::move(entry), at, was});
  }
  std::stable_sort(named.begin(), named.end(),
                   [](const placed& a, const placed& b) { return a.wanted < b.wanted; });
  std::stable_sort(others.begin(), others.end(),
                   [](const placed& a, const placed& b) { return a.live < b.live; });
  auto out = json::array();
  auto other = others.begin();
  for (auto& n : named) {
    for (; other != others.end() && n.live != nowhere && other->live < n.live; ++other)
      out.push_back(std::move(other->entry));
    out.push_back(std::move(n.entry));
  }
  for (; other != others.end(); ++other)
    out.push_back(std::move(other->entry));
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

#include "actors/api/patch/doubled.hpp"

#include "actors/api/patch/element_order.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>
#include <unordered_map>
#include <vector>

namespace troupe::patch {
namespace {

using json = nlohmann::json;

/// Entries of one key are compared each with each. More than these are merged as any others are.
constexpr std::size_t most_of_one_key = 16;

/// What there is of one merge key.
struct same_key {
  std::size_t wanted = 0;
  std::vector<std::size_t> live; // places in the target
  std::vector<std::size_t> sent; // places in the patch
  bool merges = false;           // the patch has an entry that is no order to replace
  bool doubled() const {
    return merges && wanted > 0 && (wanted > 1 || live.size() > 1)
           && std::max(live.size(), sent.size()) <= most_of_one_key;
  }
};

std::vector<json> take(json& list, const std::vector<std::size_t>& places) {
  std::vector<json> taken;
  for (auto at : places)
    taken.push_back(std::move(list[at]));
  return taken;
}

/// A difference names only what is another value: it is of an entry that has none of its values.
bool may_be_of(const json& difference, const json& entry, std::string_view key) {
  return std::all_of(difference.items().begin(), difference.items().end(), [&](const auto& m) {
    return m.key() == key || !entry.contains(m.key()) || entry[m.key()] != m.value();
  });
}

/// The entries of one key as they are wanted: kubectl compares the first with the first and so on,
/// sends what differs, then those that are more, and for those that are fewer an order to delete.
result<std::vector<json>> merged(std::vector<json> live, std::vector<json> sent, std::size_t wanted,
                                 std::string_view key, const merge_entry& merge) {
  std::vector<json> said;
  for (auto& one : sent) {
    one.erase("$patch"); // how many go is told by the order
    if (one.size() > 1)
      said.push_back(std::move(one));
  }
  auto more = wanted - std::min(wanted, live.size());
  auto changes = said.size() - std::min(said.size(), more);
  live.resize(std::min(live.size(), wanted));
  std::vector<bool> changed(live.size());
  for (std::size_t i = 0; i < changes; ++i) {
    std::size_t at = 0;
    while (at < live.size() && (changed[at] || !may_be_of(said[i], live[at], key)))
      ++at;
    if (at == live.size())
      continue;
    OR_RETURN(live[at], merge(std::move(live[at]), said[i]));
    changed[at] = true;
  }
  for (auto i = changes; i < said.size(); ++i) {
    OR_RETURN(auto fresh, merge(json::object(), said[i]));
    live.push_back(std::move(fresh));
  }
  return live;
}

} // namespace

result<void> merge_doubled(json& target, json& patch, std::string_view key, const json& order,
                           const merge_entry& merge) {
  std::unordered_map<std::string, same_key> all;
  std::vector<same_key*> of_sent;
  std::vector<same_key*> of_live;
  for (const auto& one : patch) {
    auto& group = all[identity_of(one, key)];
    group.sent.push_back(of_sent.size());
    group.merges |= one.is_object() && one.contains(key)
                    && (!one.contains("$patch") || one["$patch"] == "delete");
    of_sent.push_back(&group);
  }
  for (const auto& one : target) {
    auto& group = all[identity_of(one, key)];
    group.live.push_back(of_live.size());
    of_live.push_back(&group);
  }
  for (const auto& one : order)
    ++all[identity_of(one, key)].wanted;
  auto list = json::array();
  auto rest = json::array();
  auto put = [&](const same_key& group) -> result<void> {
    OR_RETURN(auto entries,
              merged(take(target, group.live), take(patch, group.sent), group.wanted, key, merge));
    for (auto& entry : entries)
      list.push_back(std::move(entry));
    return {};
  };
  for (std::size_t i = 0; i < of_live.size(); ++i)
    if (!of_live[i]->doubled())
      list.push_back(std::move(target[i]));
    else if (of_live[i]->live.front() == i)
      CHECK_RETURN(put(*of_live[i]));
  for (std::size_t i = 0; i < of_sent.size(); ++i)
    if (!of_sent[i]->doubled())
      rest.push_back(std::move(patch[i]));
    else if (of_sent[i]->live.empty() && of_sent[i]->sent.front() == i)
      CHECK_RETURN(put(*of_sent[i]));
  target = std::move(list);
  patch = std::move(rest);
  return {};
}

} // namespace troupe::patch

#include "actors/chaos/observers/data/streams.hpp"

#include <algorithm>

namespace troupe::chaos::data {
namespace {

std::string change_text(const item& change) {
  return (change.value == 0 ? "the deletion of"
                            : "the write of " + std::to_string(change.value) + " to")
         + " the ConfigMap " + change.name;
}

breach gap(const std::string& title, const item& change, std::uint64_t reached) {
  return {title + " came to version " + std::to_string(reached) + " and was never told version "
            + std::to_string(change.version) + ", " + change_text(change) + ".",
          change.name};
}

std::string shown_text(const std::map<std::string, item>& items, const std::string& name) {
  const auto found = items.find(name);
  if (found == items.end())
    return "not at all";
  return "with the value " + std::to_string(found->second.value) + " at version "
         + std::to_string(found->second.version);
}

} // namespace

streams::streams(const std::vector<std::string>& titles) {
  for (const auto& title : titles)
    mirrors_.push_back({.title = title});
}

judgement streams::learn(const item& change, const mirror* teller) {
  if (change.version <= forgotten_)
    return std::nullopt;
  const auto [at, fresh] = known_.try_emplace(change.version, change);
  if (!fresh && at->second != change)
    return breach{"Version " + std::to_string(change.version) + " stands for two changes: "
                    + change_text(at->second) + ", and " + change_text(change) + ".",
                  change.name};
  if (!fresh)
    return std::nullopt;
  auto slowest = change.version;
  for (const auto& m : mirrors_) {
    if (&m != teller && m.from < change.version && change.version <= m.at)
      return gap(m.title, change, m.at);
    slowest = std::min(slowest, m.at);
  }
  while (known_.size() > (known_.begin()->first <= slowest ? usual_memory : largest_memory)) {
    forgotten_ = known_.begin()->first;
    known_.erase(known_.begin());
  }
  return std::nullopt;
}

judgement streams::acknowledged(const item& written) {
  ++counted_.acknowledged;
  return learn(written);
}

judgement streams::listed(std::size_t watch, const listing& found) {
  auto& m = mirrors_.at(watch);
  m.items = found.items;
  m.from = m.at = found.version;
  if (found.version >= m.newest)
    return std::nullopt;
  return breach{m.title + " was told version " + std::to_string(m.newest)
                  + ", but its next list is of version " + std::to_string(found.version) + ".",
                {}};
}

judgement streams::told(std::size_t watch, const news& event) {
  auto& m = mirrors_.at(watch);
  const auto version = event.of.version;
  const bool marks = event.what == news::kind::bookmark;
  ++(marks ? counted_.bookmarks : counted_.events);
  if (version < m.at || (version == m.at && !marks))
    return breach{m.title + " was told " + (marks ? "a bookmark of " : "") + "version "
                    + std::to_string(version) + " when it had come to version "
                    + std::to_string(m.at) + " already.",
                  event.of.name};
  const auto next = known_.upper_bound(std::exchange(m.at, version));
  if (next != known_.end() && (next->first < version || (next->first == version && marks)))
    return gap(m.title, next->second, version);
  if (marks)
    return std::nullopt;
  m.newest = version;
  auto change = event.of;
  const bool had = m.items.erase(change.name) > 0;
  if (event.what == news::kind::deleted)
    change.value = 0;
  else
    m.items.emplace(change.name, change);
  if (had == (event.what == news::kind::added))
    return breach{m.title + " was told " + change_text(change) + " at version "
                    + std::to_string(version)
                    + (had ? " as its creation, but had it already." : ", but never its creation."),
                  change.name};
  return learn(change, &m);
}

judgement streams::stored(listing found) {
  std::swap(found, earlier_);
  for (const auto& [name, one] : found.items)
    if (auto wrong = learn(one))
      return wrong;
  for (const auto& m : mirrors_)
    for (const auto& [name, one] : m.items)
      if (one.version <= found.version && found.version <= m.at && !found.items.contains(name))
        return breach{m.title + " came to version " + std::to_string(m.at)
                        + " and still shows the ConfigMap " + name + ", which a list of version "
                        + std::to_string(found.version) + " lacks.",
                      name};
  return std::nullopt;
}

judgement streams::difference(std::size_t watch, const listing& found) const {
  const auto& m = mirrors_.at(watch);
  const auto [shown, listed] = std::ranges::mismatch(m.items, found.items);
  const bool more_shown = shown != m.items.end();
  const bool more_listed = listed != found.items.end();
  if (!more_shown && !more_listed)
    return std::nullopt;
  const auto& name =
    more_shown && (!more_listed || shown->first < listed->first) ? shown->first : listed->first;
  return breach{m.title + " shows the ConfigMap " + name + " " + shown_text(m.items, name)
                  + "; a list shows it " + shown_text(found.items, name) + ".",
                name};
}

} // namespace troupe::chaos::data

// Which of many selectors match an object, without trying all of them. Each selector is filed under
// one label that it requires: the one that the fewest others are filed under. Only selectors that
// require no value (`a`, `!a`, `a notin (b)`) are tried for every object of their namespace.
#pragma once

#include "config/api/indexes.hpp"

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace troupe::api {

/// `Id` names a selector and is ordered. To select across namespaces, use one `ns` for all.
template <class Id> class selector_index {
public:
  /// Adds a selector, or replaces the one with this id.
  void put(const Id& id, std::string_view ns, label_selector selector) {
    erase(id);
    if (selector.nothing)
      return;
    std::vector<std::string> keys{label_key(ns, {}, {})};
    std::optional<std::size_t> fewest;
    for (auto& choice : required_keys(ns, selector))
      if (auto others = filed_under(choice); !fewest || others < *fewest) {
        fewest = others;
        keys = std::move(choice);
      }
    for (const auto& key : keys)
      under_[key].insert(id);
    all_.emplace(id, filed{std::move(selector), std::move(keys)});
  }

  void erase(const Id& id) {
    auto found = all_.extract(id);
    if (!found)
      return;
    for (const auto& key : found.mapped().keys)
      if (auto at = under_.find(key); at->second.erase(id) != 0 && at->second.empty())
        under_.erase(at);
  }

  /// Calls `visit(id)` once for each selector of `ns` that matches. It must not change the index.
  template <class Visit>
  void matching(std::string_view ns, const string_map& labels, const Visit& visit) const {
    if (all_.empty())
      return;
    auto look = [&](const std::string& key) {
      if (auto at = under_.find(key); at != under_.end())
        for (const auto& id : at->second)
          if (all_.at(id).selector.matches(labels))
            visit(id);
    };
    look(label_key(ns, {}, {}));
    for (const auto& [label, value] : labels)
      look(label_key(ns, label, value));
  }

  /// Null when there is none, or it matches nothing.
  [[nodiscard]] const label_selector* find(const Id& id) const {
    auto at = all_.find(id);
    return at == all_.end() ? nullptr : &at->second.selector;
  }
  [[nodiscard]] bool empty() const { return all_.empty(); }

private:
  struct filed {
    label_selector selector;
    std::vector<std::string> keys;
  };

  [[nodiscard]] std::size_t filed_under(const std::vector<std::string>& keys) const {
    std::size_t sum = 0;
    for (const auto& key : keys)
      if (auto at = under_.find(key); at != under_.end())
        sum += at->second.size();
    return sum;
  }

  std::map<Id, filed> all_;
  std::unordered_map<std::string, std::set<Id>> under_;
};

} // namespace troupe::api

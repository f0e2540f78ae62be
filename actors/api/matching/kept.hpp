// The objects of a kind as a view has them, each read once for as long as it stays the same.
//
//   kept<hooks> configurations{prefix_of(group, plural), read_hooks};
//   for (const auto& one : configurations.in(view)) ...
#pragma once

#include "actors/api/pipeline/context.hpp"
#include "config/base/contained.hpp"

#include <mutex>

namespace troupe::matching {

/// Thread-safe. What it gives depends on the view alone. A copy begins empty.
template <class T> class kept {
public:
  using reader = T (*)(const nlohmann::json& object);

  kept(std::string prefix, reader read)
      : keys_{.prefix = std::move(prefix), .from = {}, .limit = 0}, read_(read) {}
  kept(const kept& other) : keys_(other.keys_), read_(other.read_) {}
  kept& operator=(const kept&) = delete;

  /// In the order of their names; without those whose reading threw.
  std::vector<std::shared_ptr<const T>> in(const store::view& view) const {
    std::vector<store::record_ptr> now;
    view.scan(keys_, [&now](const store::record_ptr& record) {
      now.push_back(record);
      return true;
    });
    const std::lock_guard guard{lock_};
    if (now != records_)
      follow(std::move(now));
    auto out = made_;
    std::erase(out, nullptr);
    return out;
  }

private:
  void follow(std::vector<store::record_ptr> now) const {
    std::vector<std::shared_ptr<const T>> made;
    std::size_t at = 0;
    for (const auto& record : now) {
      while (at < records_.size() && records_[at]->key < record->key)
        ++at;
      auto same = at < records_.size() && records_[at]->value == record->value;
      auto& one = made.emplace_back(same ? made_[at] : nullptr);
      if (!same)
        digested(record->key, [&] {
          one = std::make_shared<const T>(read_(pipeline::read_tree(record->value)));
        });
    }
    records_ = std::move(now);
    made_ = std::move(made);
  }

  store::range keys_;
  reader read_;
  mutable std::mutex lock_;
  mutable std::vector<store::record_ptr> records_;
  mutable std::vector<std::shared_ptr<const T>> made_; // of each record
};

} // namespace troupe::matching

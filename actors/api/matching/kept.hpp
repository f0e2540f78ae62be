// The objects of a kind as a view has them, each read once for as long as it stays the same.
//
//   kept<hooks> configurations{prefix_of(group, plural), read_hooks, unreadable_hooks};
//   for (const auto& one : configurations.in(view)) ...
#pragma once

#include "actors/api/pipeline/context.hpp"
#include "config/base/contained.hpp"
#include "config/schema/checked.hpp"

#include <mutex>

namespace troupe::matching {

/// Thread-safe. What it gives depends on the view alone. A copy begins empty.
template <class T> class kept {
public:
  using reader = T (*)(const nlohmann::json& object);
  /// Makes what stands in for an object that cannot be read. `remains` may have any shape;
  /// `trouble` names the object and says what is wrong. Must not throw.
  using stand_in = T (*)(const nlohmann::json& remains, const std::string& name,
                         const std::string& trouble);

  kept(std::string prefix, reader read, stand_in instead)
      : keys_{.prefix = std::move(prefix), .from = {}, .limit = 0}
      , read_(read)
      , instead_(instead) {}
  kept(const kept& other) : keys_(other.keys_), read_(other.read_), instead_(other.instead_) {}
  kept& operator=(const kept&) = delete;

  /// In the order of their names.
  std::vector<std::shared_ptr<const T>> in(const store::view& view) const {
    std::vector<store::record_ptr> now;
    view.scan(keys_, [&now](const store::record_ptr& record) {
      now.push_back(record);
      return true;
    });
    const std::lock_guard guard{lock_};
    if (now != records_)
      follow(std::move(now));
    return made_;
  }

private:
  T make(const store::record& record) const {
    std::optional<T> out;
    auto name = std::string{record.key.substr(keys_.prefix.size())};
    auto done = contained([&] { out.emplace(read_(schema::checked_tree(record.value))); },
                          [&] {
                            auto kind = keys_.prefix.substr(0, keys_.prefix.size() - 1);
                            return kind.substr(kind.rfind('/') + 1) + "/" + name
                                   + " is set aside until it is corrected or deleted: reading it";
                          });
    return done ? std::move(*out)
                : instead_(pipeline::read_tree(record.value), name, done.error().message);
  }

  void follow(std::vector<store::record_ptr> now) const {
    std::vector<std::shared_ptr<const T>> made;
    std::size_t at = 0;
    for (const auto& record : now) {
      while (at < records_.size() && records_[at]->key < record->key)
        ++at;
      auto same = at < records_.size() && records_[at]->value == record->value;
      made.push_back(same ? made_[at] : std::make_shared<const T>(make(*record)));
    }
    records_ = std::move(now);
    made_ = std::move(made);
  }

  store::range keys_;
  reader read_;
  stand_in instead_;
  mutable std::mutex lock_;
  mutable std::vector<store::record_ptr> records_;
  mutable std::vector<std::shared_ptr<const T>> made_; // of each record
};

} // namespace troupe::matching

// For plans that get sums instead of all children (docs/adr/0042). A ledger is a pure class that
// sums up what belongs to one owner. It is filled once from the cache; from then on it is told only
// of the objects that have changed since the owner's last plan. A small ledger is cheap to fill
// again, and holds the views of its members, so only the newest of those are kept.
#pragma once

#include "actors/controllers/shell/cache.hpp"

#include <deque>

namespace troupe::control {

/// A `Ledger` is made of its owner's view. Its `fits(owner)` says whether its sums still hold for a
/// later version of the owner.
template <class Ledger> class ledgers {
public:
  /// Of each kind, the names of the objects that the ledger has not seen as they are now.
  using names = std::map<resource, std::set<std::string>>;

  /// An object that matters to the owner `key` has changed.
  void note(const std::string& key, const resource& of, const std::string& name) {
    if (auto at = all_.find(key); at != all_.end())
      at->second.changed[of].insert(name);
  }
  void forget(const std::string& key) { all_.erase(key); }
  void clear() { all_.clear(); }

  /// The ledger of `key`, up to date. `members(add)` calls `add(resource, objects)` with all that a
  /// new ledger must see. `enter(ledger, resource, name)` tells it of one object, which may be
  /// gone.
  template <class Owner, class Members, class Enter>
  Ledger& of(const std::string& key, const Owner& owner, const Members& members,
             const Enter& enter) {
    auto at = all_.find(key);
    if (at == all_.end() || !at->second.ledger.fits(owner)) {
      names all;
      std::size_t count = 0;
      members([&](const resource& kind, const std::vector<api::object_ptr>& objects) {
        count += objects.size();
        for (const auto& o : objects)
          all[kind].insert(o->meta.name);
      });
      all_.erase(key);
      if (count < few_members)
        note_small(key);
      at = all_.emplace(key, kept{Ledger{owner}, std::move(all)}).first;
    }
    auto& [ledger, changed] = at->second;
    for (const auto& [kind, those] : changed)
      for (const auto& name : those)
        enter(ledger, kind, name);
    changed.clear();
    return ledger;
  }

private:
  static constexpr std::size_t few_members = 128;
  static constexpr std::size_t most_small = 512;

  /// One that has grown since is dropped too, but only once.
  void note_small(const std::string& key) {
    if (small_.size() == most_small) {
      all_.erase(small_.front());
      small_.pop_front();
    }
    small_.push_back(key);
  }

  struct kept {
    Ledger ledger;
    names changed;
  };
  std::map<std::string, kept> all_;
  std::deque<std::string> small_; // keys of the ledgers that began with few members, oldest first
};

} // namespace troupe::control

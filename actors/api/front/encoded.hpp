// Events in the form in which watches get them, made once for all that want the same. Not
// thread-safe.
#pragma once

#include "actors/api/pipeline/watch.hpp"

#include <deque>
#include <unordered_map>

namespace troupe::front {

class encoded_events {
public:
  /// `form`: only what encoding an event needs. `headers`: see encode_event().
  shared_bytes get(const api::event& e, const pipeline::watch_plan& form, instant now,
                   bool headers);
  std::uint64_t made() const { return made_; }

private:
  /// An object as an event shows it; its body is the same for all watches of a change.
  struct key {
    const void* body = nullptr;
    const schema::resource* of = nullptr;
    revision version{};
    revision definition{};
    api::event::kind what{};
    api::wanted answer;
    bool headers = true;
    std::int64_t second = 0; // of a Table, which says ages
    bool operator==(const key&) const = default;
  };
  struct hash {
    std::size_t operator()(const key& k) const {
      return std::hash<const void*>{}(k.body) ^ (static_cast<std::size_t>(raw(k.version)) << 3)
             ^ static_cast<std::size_t>(k.what);
    }
  };
  struct entry {
    std::string text;
    api::object_ptr object; // these keep the key's addresses from meaning something else
    schema::catalog_ptr held;
  };
  void make_room();

  /// Also those that only connections hold: watches that are not read share their events.
  std::unordered_map<key, std::weak_ptr<const entry>, hash> known_;
  std::deque<std::shared_ptr<const entry>> oldest_first_; // kept for watches that come later
  std::size_t bytes_ = 0;                                 // of these
  std::size_t swept_at_ = 0; // the size of known_ when it had nothing that is gone
  std::uint64_t made_ = 0;
};

} // namespace troupe::front

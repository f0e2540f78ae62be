// What the watches of one kind share: its latest changes, each noted for those it concerns. Pure.
//
// A reader that no change concerns costs nothing, and is as far as the feed is. Each reader goes at
// its own pace. One that falls too far behind goes on in another feed from its position, so that a
// slow one costs no memory here.
#pragma once

#include "actors/api/pipeline/parsed.hpp"
#include "actors/api/worker/audience.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

namespace troupe::api_worker {

class feed {
public:
  using reader_id = audience::id;

  /// Will be told every change after `start`.
  feed(revision start, pipeline::parsed_objects objects)
      : objects_(std::move(objects)), start_(start), reached_(start) {}

  /// The next changes; those of one revision come together. Every change up to `up_to`, the end of
  /// a transaction's range, has come then. Returns the readers that had nothing to read before.
  std::vector<reader_id> add(const std::vector<store::change_ptr>& changes, revision up_to);
  /// Forgets the oldest of too many changes, although some readers have not read them.
  void trim();

  /// Whether a reader that has everything up to `after` misses nothing here.
  bool serves(revision after) const { return start_ <= after; }
  /// serves(after) holds, and `who` is no reader yet.
  void join(reader_id who, const pipeline::watch_plan& plan, revision after);
  void leave(reader_id who);
  /// False: a change that it has not read is forgotten.
  bool has(reader_id who) const;
  /// Shows the unread changes that may concern it, until `visit` returns false and a revision is
  /// complete. has(who) holds. True: none is left.
  bool read(reader_id who, const std::function<bool(const pipeline::seen_change&)>& visit);
  /// It has read every change up to here that concerns it, and none after.
  revision position(reader_id who) const;

  /// Every change up to here has come.
  revision reached() const { return reached_; }
  /// The newest revision at which a bookmark may stand; 0: none is known.
  revision range_end() const { return range_end_; }
  std::vector<reader_id> readers() const;
  bool unused() const { return readers_.empty(); }
  std::size_t kept() const { return kept_.size(); }

private:
  using number = std::uint64_t; // of a change, counted from the first that came
  struct entry {
    store::change_ptr raw;
    std::optional<pipeline::seen_change> seen{}; // once somebody watches its key
    std::size_t readers = 0;                     // that have not read it
  };
  using entries = std::map<number, entry>;
  struct unread {
    number which = 0;
    revision at{};
  };
  struct reader {
    revision after{}; // where it joined
    std::vector<unread> left{};
  };

  const pipeline::seen_change* see(entry& e) const;
  void release(number which);
  void drop(entries::iterator at);
  void age();

  pipeline::parsed_objects objects_;
  revision start_; // every change after it is kept
  revision reached_;
  revision range_end_{};
  audience audience_;
  std::unordered_map<reader_id, reader> readers_;
  entries kept_; // those that a reader has not read, and the recent ones
  std::size_t bytes_ = 0;
  number next_ = 0;
  number first_recent_ = 0; // from here on they are kept for newcomers
  std::size_t recent_bytes_ = 0;
  number lost_before_ = 0;
  /// The first changes may be a long history, which the hub has accounted for. They do not count as
  /// too many, or their readers would have it read again for every part.
  number first_changes_ = 0;
  std::size_t first_bytes_ = 0;
};

inline constexpr std::size_t most_kept = 1024; // changes
inline constexpr std::size_t most_kept_bytes = 16U << 20U;
inline constexpr std::size_t kept_for_newcomers = 256;
inline constexpr std::size_t bytes_for_newcomers = 1U << 20U;

} // namespace troupe::api_worker

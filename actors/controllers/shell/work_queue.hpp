// Which keys are to be planned: each once however often it was named, none twice at a time, with a
// growing pause after failures. Namespaces take turns, so that the keys of one cannot starve the
// others: a key's lane is "namespace" of "namespace/name", and "kind/namespace" of longer keys.
// Keys that are in a hurry have lanes and places of their own, and so never wait for the others.
#pragma once

#include "actors/controllers/shell/haste.hpp"
#include "config/base/clock.hpp"

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace troupe::control {

class work_queue {
public:
  struct limits {
    duration first_pause = 10ms;
    duration longest_pause = 60s;
    // A lane that has this many busy keys, or whose busy keys hold this many bytes, has to wait.
    std::size_t lane_keys = SIZE_MAX;
    std::size_t lane_bytes = SIZE_MAX;
    std::size_t usual_keys = SIZE_MAX; // busy in all lanes
    // Like those of a lane, for all lanes of `changed` keys, and again for those of `created` ones.
    std::size_t hurried_keys = SIZE_MAX;
    std::size_t hurried_bytes = SIZE_MAX;
  };
  work_queue() = default;
  explicit work_queue(limits l) : limits_(l) {}
  work_queue(work_queue&&) = default; // no copies: it points into itself
  work_queue& operator=(work_queue&&) = default;

  /// A key keeps the greatest haste that it was given, until a plan of it is done or has failed.
  void add(const std::string& key, haste how = haste::usual);
  /// Not before `at`; of several times the soonest counts.
  void add_at(const std::string& key, instant at);

  /// The next key, which is busy from now on; one that was added while busy comes after `done`.
  std::optional<std::string> next(instant now);
  /// Of a busy key.
  haste haste_of(const std::string& key) const { return busy_.at(key).how; }
  /// The plan of a busy key takes this much memory until the key is busy no more.
  void holds(const std::string& key, std::size_t bytes);
  /// It went well: its pauses are forgotten.
  void done(const std::string& key);
  /// It did not: again after its pause.
  void failed(const std::string& key, instant now);
  /// It has to wait until somebody calls unpark.
  void park(const std::string& key);
  void unpark();
  /// Does nothing unless the key is parked.
  void unpark(const std::string& key);
  /// It was not planned: again at `at`, or when it is added.
  void postpone(const std::string& key, instant at);

  /// When `next` may have something; nullopt: not before a key is added or is busy no more.
  std::optional<instant> next_at() const;
  bool busy(const std::string& key) const { return busy_.contains(key); }
  std::size_t ready() const { return queued_.size(); }
  std::size_t parked() const { return parked_.size(); }

private:
  struct lane {
    std::list<std::string> ready; // each key once: also in queued_
    std::size_t busy = 0;
    std::size_t bytes = 0;
    bool listed = false; // in `turns`
  };
  using lane_at = std::map<std::string, lane>::iterator;
  /// The keys of one haste.
  struct track {
    std::map<std::string, lane> lanes;
    std::list<lane_at> turns;
    std::size_t busy = 0;
    std::size_t bytes = 0;
  };
  struct queued {
    haste how = haste::usual;
    lane_at in;
    std::list<std::string>::iterator at;
  };
  struct taken {
    haste how = haste::usual;
    lane_at in;
    std::size_t bytes = 0;
  };

  track& track_of(haste how) { return tracks_[static_cast<std::size_t>(how)]; }
  bool has_room(lane_at at) const;
  bool may_serve(haste how) const;
  /// Gives it a turn if it can use one, and forgets it if it is idle.
  void list(haste how, lane_at at);
  void note_haste(const std::string& key, haste how);
  /// Answers the haste that it had.
  haste release(const std::string& key);
  void wake(instant now);

  limits limits_;
  std::array<track, 3> tracks_; // by haste
  std::map<std::string, queued> queued_;
  std::map<std::string, taken> busy_;
  std::map<std::string, haste> hurried_; // for when they are queued next
  std::set<std::string> again_;          // added while busy
  std::set<std::string> parked_;
  std::map<std::string, instant> later_;
  std::set<std::pair<instant, std::string>> times_; // of later_
  std::map<std::string, duration> pauses_;
};

} // namespace troupe::control

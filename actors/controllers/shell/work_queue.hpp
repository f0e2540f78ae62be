// Which keys are to be planned: each once however often it was named, none twice at a time, with a
// growing pause after failures. Namespaces take turns, so that the keys of one cannot starve the
// others: a key's lane is "namespace" of "namespace/name", and "kind/namespace" of longer keys.
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <deque>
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
  };
  work_queue() = default;
  explicit work_queue(limits l) : limits_(l) {}
  work_queue(work_queue&&) = default; // no copies: turns_ points into it
  work_queue& operator=(work_queue&&) = default;

  void add(const std::string& key);
  /// Not before `at`; of several times the soonest counts.
  void add_at(const std::string& key, instant at);

  /// The next key, which is busy from now on; one that was added while busy comes after `done`.
  std::optional<std::string> next(instant now);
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

  /// When `next` may have something; nullopt: nothing is planned.
  std::optional<instant> next_at() const;
  bool busy(const std::string& key) const { return busy_.contains(key); }
  std::size_t ready() const { return queued_.size(); }
  std::size_t parked() const { return parked_.size(); }

private:
  struct lane {
    std::deque<std::string> ready; // each key once: also in queued_
    std::size_t busy = 0;
    std::size_t bytes = 0;
    bool listed = false; // in turns_
  };
  using lanes = std::map<std::string, lane>;

  lanes::iterator lane_of(const std::string& key);
  bool has_room(lanes::iterator at) const;
  /// Gives it a turn if it can use one, and forgets it if it is idle.
  void list(lanes::iterator at);
  void release(const std::string& key);
  void wake(instant now);

  limits limits_;
  lanes lanes_;
  std::deque<lanes::iterator> turns_;
  std::set<std::string> queued_;
  std::map<std::string, std::size_t> busy_; // with the bytes that they hold
  std::set<std::string> again_; // added while busy
  std::set<std::string> parked_;
  std::map<std::string, instant> later_;
  std::set<std::pair<instant, std::string>> times_; // of later_
  std::map<std::string, duration> pauses_;
};

} // namespace troupe::control

// The lists and watches of several kinds, merged into one sequence by resourceVersion. Pure.
//
// Each watch has its own delay, so a change waits until every other watch has passed its revision.
// After an exact step, the steps so far add up to a state that the cluster really had.
#pragma once

#include "actors/chaos/observers/objects/seen.hpp"

namespace troupe::chaos::objects {

/// Of one uid.
struct change {
  seen_ptr before; // null: it is new
  seen_ptr after;  // null: it is gone

  const seen& last() const { return after ? *after : *before; }
};

struct step {
  std::vector<change> changes; // of one kind: one, or all that a list showed
  instant at{};                // when it arrived
  bool exact = true;           // false: it is a list, or other kinds lack changes around it
  bool first = false;          // the first list of its kind: what was there before the run
};

class history {
public:
  /// When more steps wait, the oldest goes on without being exact.
  static constexpr std::size_t most_waiting = 50'000;

  explicit history(std::span<const kind> kinds);

  /// All objects of a kind at the revision `as_of`.
  void listed(kind k, const std::vector<seen_ptr>& all, revision as_of, instant at);
  /// A watch event. One that is not newer than through() is ignored.
  void changed(const seen_ptr& o, bool gone, instant at);
  /// Nothing else has happened to the kind up to there.
  void reached(kind k, revision up_to);
  /// All that waits goes on, without being exact.
  void flush();
  /// The next step, once no earlier one can come.
  std::optional<step> next();

  const store& latest() const { return latest_; }
  /// Where a kind's watch goes on; 0: it was never listed.
  revision through(kind k) const { return through_.at(k); }
  revision slowest() const;
  revision fastest() const;

private:
  void put(const seen_ptr& o, step& into);

  store latest_;
  std::map<kind, revision> through_;
  std::multimap<revision, step> waiting_;
  revision blurred_{}; // steps up to here are not exact
};

} // namespace troupe::chaos::objects

// What watches of the same keys share: the latest changes, read once. Pure.
//
// Each reader goes at its own pace. One that falls behind what is kept goes on elsewhere from its
// progress (it follows the hub anew), so that a slow one costs no memory here.
#pragma once

#include "actors/api/pipeline/watch.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

namespace troupe::api_worker {

/// How far a watch has read, wherever that was.
struct progress {
  revision after{};        // it has every change up to here, the end of a transaction's range
  std::uint64_t since = 0; // and so many of those that follow
};

class feed {
public:
  using change_ptr = std::shared_ptr<const pipeline::seen_change>;

  struct reader {
    progress at;
    std::uint64_t next = 0; // the number of the change it looks at next
    std::uint64_t pass = 0; // so many that it has read elsewhere
  };

  /// Will be told every change after `start`.
  explicit feed(revision start) : start_(start) {}

  void add(change_ptr what);
  /// Every change up to there was added.
  void complete(revision up_to) { up_to_ = std::max(up_to_, up_to); }

  /// Whether who has read so far misses nothing here.
  bool serves(const progress& at) const { return start_ <= at.after; }
  reader begin(const progress& at) const { return {.at = at, .next = first_, .pass = at.since}; }
  /// False: it is too late.
  bool has(const reader& r) const { return r.next >= first_; }
  /// Shows what it has not read, until `visit` returns false. True: it has everything up to
  /// `r.at.after`, and no more.
  bool read(reader& r, const std::function<bool(const pipeline::seen_change&)>& visit) const;
  /// Forgets changes that everybody has (`least`: the number of the first that a reader has not)
  /// but for a few, for newcomers; and the oldest of too many.
  void trim(std::uint64_t least);
  std::uint64_t end() const { return first_ + kept_.size(); }

private:
  revision start_;
  revision up_to_{};
  std::uint64_t first_ = 0; // the number of the first change kept
  std::deque<change_ptr> kept_;
  std::size_t bytes_ = 0; // of their objects
};

inline constexpr std::size_t most_kept = 1024; // changes
inline constexpr std::size_t kept_for_newcomers = 64;
inline constexpr std::size_t bytes_for_newcomers = 1U << 20U;

} // namespace troupe::api_worker

// When the next pod may begin to start. Pods that all start at once share the cores, and all run
// late; in turns the last one runs no later, and the others sooner (docs/adr/0030).
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <map>

namespace troupe::engine {

/// Counts the runtime's calls that make sandboxes and containers. Times are of a steady clock.
class turns {
public:
  /// A call that takes longer waits for something other than a core, and keeps nobody waiting.
  static constexpr duration counted_for = 1s;

  /// `most`: calls under way from which on a new pod waits; 0: none ever does.
  explicit turns(std::uint32_t most = 0) : most_(most) {}

  bool limits() const { return most_ != 0; }

  /// Returns the call's number, for `end`.
  std::uint64_t begin(duration now) {
    calls_.emplace(++last_, now + counted_for);
    return last_;
  }
  void end(std::uint64_t call) { calls_.erase(call); }

  /// 0: a pod may begin. Else when to ask again, unless a call ends before.
  duration wait(duration now) {
    while (!calls_.empty() && calls_.begin()->second <= now)
      calls_.erase(calls_.begin());
    return limits() && calls_.size() >= most_ ? calls_.begin()->second - now : duration{};
  }

private:
  std::uint32_t most_;
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, duration> calls_; // until when each counts
};

} // namespace troupe::engine

// What a replay found, for people; and a recording as a test. Pure.
#pragma once

#include "actors/debug/replay/player.hpp"

namespace troupe::debug {

/// One line for the step, one for each order of a plan, and what differs from the recording.
std::string story_of(const played& step);
/// A timer's message, a tick or a look for questions that brought nothing.
bool is_idle(const played& step);

/// What a whole run comes to. Two runs that gave the same are equal.
struct verdict {
  std::size_t steps = 0;
  std::size_t calls = 0;
  std::vector<std::size_t> differing; // numbers of steps
  std::size_t digest = 0;             // of all that the calls gave
  bool operator==(const verdict&) const = default;

  void add(const played& step);
};

/// The text of a test: the steps up to `until` without messages, each expecting what `make` gives
/// now. Fails as play() does.
result<std::string> as_test(const script& what, const subject& make, std::size_t until);

} // namespace troupe::debug

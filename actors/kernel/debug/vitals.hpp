// How the actors of a process are doing. Times are sums of the trace's stamps: no clock is read for
// them, and they stand still while the trace is off.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/effort.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::kernel {

class process;

/// One incarnation of an actor, from its start on.
struct vitals {
  std::string path;
  std::uint64_t id = 0; // no other incarnation in this process has it
  std::uint32_t restarts = 0;
  std::string last_death;
  std::uint64_t waiting = 0;  // in its mailbox, the one at hand included
  std::uint64_t messages = 0; // handled
  duration worked{};          // on those
  duration waited{};          // by those, in the mailbox
  std::string at_hand;        // type of the message that it handles now; empty: none
  duration at_hand_for{};
  duration behind{};      // how long the oldest message in its mailbox has waited
  effort::counts spent{}; // on all messages; counted also while the trace is off
};
/// By path.
std::vector<vitals> vitals_of(const process& of);

struct restart_note {
  std::string path;
  instant at{};
  std::string why; // the incarnation before ended
};
inline constexpr std::size_t restarts_kept = 100;
/// The newest, oldest first.
std::vector<restart_note> restarts_of(const process& of);

/// How long each message or driver's job of this type took, among the newest `records` of the
/// trace.
std::vector<duration> recent_times(process& of, std::string_view type, std::uint64_t records);

} // namespace troupe::kernel

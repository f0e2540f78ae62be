// What may be asked of the debugger: /troupe/debug/VERB?actor=PROCESS/PATH&..., as a value. Pure.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace troupe::debug {

inline constexpr std::string_view actors_path = "/troupe/actors";
inline constexpr std::string_view debug_prefix = "/troupe/debug/";
inline constexpr duration longest_hold = 5min; // of a pause, a rule, a delay
inline constexpr duration longest_recording = 1h;

enum class verb : std::uint8_t {
  show,
  pause,
  step,
  resume,
  drop,
  delay,
  duplicate,
  inject,
  kill,
  record,
  recording,
};
std::string_view name_of(verb v);

struct order {
  verb what = verb::show;
  std::string process; // empty: whichever master leads
  std::string path;
  duration lasts = 30s;                 // a pause, a rule, a recording
  duration by = 1s;                     // of a delay
  std::optional<std::uint64_t> message; // the id of one that is held
  std::uint64_t count = 1;              // of steps, or of messages that a rule takes
  std::string type;                     // that a rule takes, or that is injected
  std::string object;                   // a part of the object's name, for a rule
  std::uint64_t recording = 0;          // its id
  std::uint64_t from = 0;               // bytes of it that the asker has
  bool stop = false;                    // ends it
};

/// Fails with not_found for an unknown verb, else with bad_request, naming the option.
result<order> read_order(std::string_view target);

/// Why the actor at this path can only be killed; empty: it can be debugged.
std::string_view why_kill_only(std::string_view path);

} // namespace troupe::debug

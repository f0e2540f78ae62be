// The body of POST /troupe/chaos/runs, and the command that it stands for. Pure.
//
//   {"confirm": true, "scenario": NAME}     or "text": YAML in place of the name, or the short form
//   "kill", "probes", "expect" (lists) and "namespace"; then "seed", "for", "majority" and "here".
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::chaos {

/// The run has the rights of its user for so long, whatever becomes of the user's session.
inline constexpr duration longest_hosted_run = 2h;

struct wish {
  std::vector<std::string> words; // after `troupe chaos run`
  std::string input;              // the command's standard input
  duration takes{};               // until the cluster must have settled
  bool here = false;              // also a leader hosts it itself
};

/// Fails with bad_request, for a scenario's text with the line. The text may name no file.
result<wish> read_wish(std::string_view body);

} // namespace troupe::chaos

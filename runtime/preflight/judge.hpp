// Whether a machine is fit to be a master or a node, and what to do where it is not. Pure.
#pragma once

#include "runtime/preflight/facts.hpp"

#include <string_view>

namespace troupe::preflight {

enum class verdict : std::uint8_t {
  ok,
  warn, // it runs, but worse than it should, or it could not be found out
  fail, // it does not run, or not as the settings ask
};
[[nodiscard]] std::string_view name_of(verdict is);

struct finding {
  verdict is = verdict::ok;
  std::string found;
  std::string mend;       // empty exactly when it is ok
  std::string_view check; // "swap"; lives for ever
};

/// At least one finding of each check that concerns these needs, in the order of the checks.
[[nodiscard]] std::vector<finding> judge(const needs& wanted, const facts& seen);
/// That one check alone, of the text of /proc/swaps.
[[nodiscard]] finding judge_swap(const std::string& swaps, bool fail_swap_on);

} // namespace troupe::preflight

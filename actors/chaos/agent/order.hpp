// What a master's gateway says to an agent, and what it answers. Pure.
//
// A fault takes two orders. From `prepare` on the agent shows it as coming, so of two gateways that
// look at the masters in between, at least one sees the other's fault.
#pragma once

#include "actors/chaos/model/picture.hpp"

namespace troupe::chaos {

/// A prepared fault that is not struck within this time is forgotten.
inline constexpr duration prepared_for = 4s;

struct order {
  enum class verb : std::uint8_t { look, prepare, strike, withdraw, heal };
  verb what = verb::look;
  /// Of all but look: an order that comes again gets its first answer. Strike and withdraw name
  /// the prepared fault by it.
  std::uint64_t id = 0;
  fault of{};          // prepare
  bool actors = false; // look: list them
  duration grace{};    // strike: what would stop the answer begins so much later; up to 1 s
  bool operator==(const order&) const = default;
};

struct agent_report {
  seen_process seen{};         // look
  std::vector<fault> coming{}; // look: prepared
  std::vector<fault> healed{}; // heal; `lasts` is what remained
  duration begins_in{};        // strike
  bool operator==(const agent_report&) const = default;
};

std::string text_of(const order& o);
/// Fails with bad_request.
result<order> read_order(std::string_view text);

/// A refusal travels as text too, so that it differs from a failure to reach the agent.
std::string text_of(const result<agent_report>& r);
/// Fails as the agent did, or with internal.
result<agent_report> read_report(std::string_view text);

/// The body of POST /troupe/chaos/strike. Fails with bad_request.
result<fault> read_fault_text(std::string_view text);

inline bool is_link_fault(const fault& f) {
  return f.kind == fault_kind::cut_link || f.kind == fault_kind::slow_link
         || f.kind == fault_kind::lossy_link;
}

} // namespace troupe::chaos

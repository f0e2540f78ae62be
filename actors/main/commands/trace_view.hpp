// The messages of many processes as one story: which belong to it, and how they are shown.
#pragma once

#include "actors/main/process/trace_spans.hpp"
#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace troupe::program {

/// The events that concern the object (KIND/NAME or KIND/NAMESPACE/NAME) and everything among
/// `all` that caused them, in order of time. An empty object means everything.
trace_events causal_chain(const trace_events& all, const std::string& object);

/// Empty fields let everything pass.
struct message_filter {
  std::string actor; // sender or receiver is this one or below it
  std::string type;
  std::string user;
  std::string outcome;
  duration longer{};
};
void keep(trace_events& of, const message_filter& which);

/// "10m": so long ago; "18:05", "18:05:30": today in UTC, or yesterday when that is still to come;
/// "2026-11-22T16:41:34Z". `option` is for the failure.
result<instant> read_moment(const std::string& option, const std::string& text, instant now);
/// "50ms".
result<duration> read_span(const std::string& option, const std::string& text);
std::string time_text(std::int64_t ns); // "2026-11-22T16:41:34Z"

std::string as_text(const trace_events& chain);
std::string as_mermaid(const trace_events& chain);

} // namespace troupe::program

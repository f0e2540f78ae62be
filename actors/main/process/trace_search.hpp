// One search of the trace over many processes: each finds what it has, and whatever a message names
// as its cause is looked for where it was handled.
#pragma once

#include "config/base/result.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace troupe::program {

/// Events as the processes give them (`trace -o json`).
using trace_events = std::vector<nlohmann::json>;

inline constexpr std::size_t most_events_of_process = 10'000; // that match, in one answer

/// For a reader who may see only some messages.
struct trace_filter {
  std::function<bool(const nlohmann::json& message)> shows;
  std::size_t limit = 0;   // of the matches that it shows, of each process; the query has none
  bool tells_more = false; // whether that a process has more than it gave is no secret
};

struct trace_question {
  std::string query;   // of /troupe/trace, without `chain`
  bool causes = false; // also what led to the messages, wherever that was
  std::string back_to; // ns since the epoch: no causes that had ended before; empty: all
  /// Applied before anything is counted or followed, so that neither `more` nor the chain depends
  /// on a match that is hidden. Null: all is shown.
  const trace_filter* only = nullptr;
};

struct trace_answer {
  trace_events events;    // in order of time, each once
  bool more = false;      // there are others
  std::int64_t since = 0; // ns since the epoch: from when on there are records; 0: there are none
  std::uint64_t lost = 0; // messages that nobody wrote down in time
  std::vector<failure> missing; // processes that did not answer, and why
};

/// Answers a GET of one process.
using ask_process =
  std::function<result<nlohmann::json>(const std::string& process, const std::string& target)>;

/// At most 60,000 messages, the newest, however many processes there are.
trace_answer search_trace(const std::vector<std::string>& processes, const trace_question& what,
                          const ask_process& ask);

/// The message `first` and all among `events` that it led to, in their order.
trace_events led_to_by(const trace_events& events, std::uint64_t first);

/// In order of time; what two processes or pages both had stays once.
void put_in_order(trace_events& events);

} // namespace troupe::program

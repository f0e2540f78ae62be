// Turns what checks return, round after round, into what begins and what ends. Pure.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/finding.hpp"

namespace troupe::checkup {

inline constexpr std::size_t most_findings = 100; // of one check; one more says that there are more
inline constexpr std::size_t most_events = 256; // beyond it the oldest is dropped, sent ones first

struct open_finding {
  std::string check;
  finding what; // each text is one printable line
  instant since{};
  bool operator==(const open_finding&) const = default;
};

/// What happens again is counted.
struct event {
  std::uint64_t number = 0; // unique in its ledger
  std::string reason;
  std::string message;
  bool warning = false;
  instant first{};
  instant last{};
  std::uint64_t count = 0;
  std::uint64_t sent = 0; // the count that the API has
};

struct ledger {
  std::vector<open_finding> open; // unfit ones first, then the oldest
  std::vector<event> events;      // by their last occurrence
  std::uint64_t numbered = 0;
  std::uint64_t repairs = 0;
  bool complete = false; // every check has had its turn
};

/// `found` is all that the check finds now. Returns the lines for the log.
std::vector<std::string> note(ledger& in, const std::string& check, findings found, instant now);

/// The check gave no answer, for the reason `why`: what it found before stays open.
std::vector<std::string> note_failure(ledger& in, const std::string& check, const finding& why,
                                      instant now);
finding check_hangs(const std::string& check);
finding check_failed(const std::string& check, const std::string& error);

/// The oldest event that the API lacks; null: none.
const event* next_unsent(const ledger& in);
void note_sent(ledger& in, const event& sent);

/// "FOUND; fix: FIX"
std::string text_of(const finding& one);
inline constexpr std::string_view before_fix = "; fix: ";

} // namespace troupe::checkup

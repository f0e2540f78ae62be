// What the forms of a report share. Nothing here is escaped yet.
#pragma once

#include "actors/chaos/model/outcome.hpp"

namespace troupe::chaos {

std::string_view name_of(lane l);
std::string_view name_of(standing s);
std::string_view name_of(verdict v);

/// Since the run began, to the millisecond; negative before it.
double seconds_into(const outcome& o, instant at);
/// "0:07.2", "1:02:03.4"; without `tenths`, "0:07". Negative spans are 0.
std::string stopwatch(duration since, bool tenths = true);
/// "2026-11-22T16:41:34.250Z"
std::string utc_text(instant at);
/// Up to its end, or to the last that is known of it.
duration length_of(const outcome& o);

/// The broken ones by time, then those that hold, then the unchecked.
std::vector<const finding*> findings_in_order(const outcome& o);
/// Null: none broke.
const finding* first_break(const outcome& o);
/// The last few that began before `at`, and those that were still in force; oldest first.
std::vector<const blow*> blows_before(const outcome& o, instant at);

/// "Broken: no-lost-write did not hold in the scenario mixed."
std::string headline(const outcome& o);
/// Sentences: the faults by kind, then those that were skipped by reason.
std::vector<std::string> deeds(const outcome& o);
/// The run in the console's Chaos view, at its first break; empty: there is no console.
std::string console_address(const outcome& o);

/// For the text and the attributes of XML and HTML, whatever bytes it has.
std::string markup(std::string_view text);

} // namespace troupe::chaos

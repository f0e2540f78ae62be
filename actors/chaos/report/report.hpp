// An outcome for people and for programs. Pure. Texts of users and of the cluster stay text.
#pragma once

#include "actors/chaos/model/outcome.hpp"

namespace troupe::chaos {

/// The verdict in sentences. A broken one ends with the seed, the command that repeats it, and the
/// console's address at the moment of the first break.
std::string text_report(const outcome& o);
/// One line of progress, without a line feed.
std::string progress_line(const outcome& o, const event& e);
/// id, scenario, seed, began, planned, took, verdict, stopped, headline, trouble, repeat, console,
/// and the lists invariants, faults, events and requests. Times are seconds since `began`.
std::string json_report(const outcome& o);
/// A test case for each invariant, and one for the run, which is an error without a verdict.
std::string junit_report(const outcome& o);
/// One file that needs no other, with the time line.
std::string html_report(const outcome& o);

} // namespace troupe::chaos

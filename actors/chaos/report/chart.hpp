// A stretch of a run's time line as HTML with inline SVG, for the styles of html.cpp.
#pragma once

#include "actors/chaos/model/outcome.hpp"

namespace troupe::chaos {

/// `from` is before `to`; both count from the run's beginning. Marks too close to tell apart are
/// drawn as one, so its size does not grow with their number.
std::string chart(const outcome& o, duration from, duration to);

/// The shortest round span of which at most `most` cover `whole`; a second at least.
duration round_step(duration whole, int most);

} // namespace troupe::chaos

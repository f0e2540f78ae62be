// GET /troupe/why?object=KIND/NAMESPACE/NAME&field= : what `troupe why -o json` prints. Everything
// is read through the API as whoever asks.
#pragma once

#include "actors/api/front/front.hpp"
#include "actors/main/process/trace_of_all.hpp"

namespace troupe::program {

front::page_entry why_page(trace_of_all_dependencies with);

} // namespace troupe::program

// The rows of `bench cluster`: cost per operation, ratios between two systems, the table. Pure.
#pragma once

#include "actors/bench/row.hpp"

namespace troupe::bench {

/// Sets ops_per_s and cut_off of one run whose `seconds` and CPU are known, and adds to `more`:
/// operations, operations_wanted, cpu_ms_per_op, client_ms_per_op and cores.
void note_operations(row& in, std::uint64_t done, std::uint64_t wanted);

/// Adds to ours.more how many times better it is than `theirs` of the same run: `times` for the
/// case's headline, `cpu_times` for CPU per operation (per second if the case has no operations),
/// and `memory_times`. A ratio is 0 when one side has no figure.
void note_ratios(row& ours, const row& theirs);

/// For people: the versions, a line per row, and the ratios below the last row of each case.
std::string race_text(const std::vector<row>& rows);

} // namespace troupe::bench

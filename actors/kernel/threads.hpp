// How many threads run the actors of a process.
#pragma once

#include <cstddef>

namespace troupe::kernel {

class process;

/// As given to `configure`; 1 in the simulation.
std::size_t threads_of(const process& of);

} // namespace troupe::kernel

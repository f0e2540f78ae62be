// The process's memory allocator: tcmalloc, as all of Troupe allocates small things on many threads
// (docs/adr/0015). Whatever links this module uses it; builds with sanitizers have their own.
#pragma once

#include <cstddef>

namespace troupe::runtime {

/// Bounds what threads keep for their next small objects to an eighth of the heap: 4 to 32 MiB in
/// all. Call it at the start of a program, and now and then if the heap may grow. Thread-safe.
void bound_thread_caches();

/// Bytes that give_back_memory() would return; 0 with another allocator.
std::size_t spare_memory();

/// Gives what was freed back to the system. Takes milliseconds: for quiet moments.
void give_back_memory();

} // namespace troupe::runtime

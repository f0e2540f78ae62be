// Counts of work that are the same on every machine (docs/adr/0042). Code that walks over objects
// or reads their bytes says so; the actor kernel adds it to the actor whose message is handled.
// Nothing decides by these counts, so a core that counts stays pure.
#pragma once

#include <cstdint>

namespace troupe::effort {

struct counts {
  std::uint64_t visited = 0;   // objects that were looked at
  std::uint64_t parsed = 0;    // bytes of JSON that were read
  std::uint64_t allocated = 0; // bytes; counted only by a program that replaces operator new
};

/// Since this thread began.
inline thread_local constinit counts spent{}; // NOLINT(*-avoid-non-const-global-variables)

inline void visited(std::uint64_t objects = 1) { spent.visited += objects; }
inline void parsed(std::uint64_t bytes) { spent.parsed += bytes; }

} // namespace troupe::effort

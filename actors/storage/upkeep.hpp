// What a replica does now and then: flush, cut the log, compact, take in learners, try again.
#pragma once

#include "actors/storage/interface.hpp"

#include <string>

namespace troupe::storage {

struct upkeep {
  store::compaction_schedule compaction;
  log_index flushed{};
  std::uint64_t untrimmed = 0; // bytes of entries applied since memory was given back
  bool trim_again = false;
  bool flushing = false;
  bool sweeping = true;
  log_index applied{}; // at the last upkeep
  instant next{};
  instant last_promote{};
  bool resealing = false; // a pass over all records, once per leadership
  std::string resealed;   // up to this key
};

void keep_up(host_ptr self);

} // namespace troupe::storage

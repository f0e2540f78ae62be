// Claims get volumes, grow, and give them back. A bond is written on the volume first and then on
// the claim, each on the version that was seen: so none is bound twice, wherever a leader dies.
#pragma once

#include "actors/controllers/volumes/kinds.hpp"

namespace troupe::persistent {

/// Pointers are null where there is no such object.
struct observed_claim {
  const views::claim& claim;
  const views::volume* volume = nullptr; // the one that it names, else the best for it
  const views::storage_class* of_class = nullptr;
  std::string default_class{}; // empty: there is none
  bool node_exists = false;    // the one that the scheduler chose
  bool expands = true;         // the expander is switched on
  duration period = 15s;       // between looks at a claim that waits
  std::string trouble{};       // why the last plan's writes failed
};
[[nodiscard]] control::actions plan_claim(const observed_claim& o);

struct observed_volume {
  const views::volume& volume;
  const views::claim* claim = nullptr; // the one that it names, by uid
  bool claim_is_gone = false;          // the API itself said so: a cache may be behind
  bool home_exists = false;            // of a directory: its Node
  instant now{};
};
[[nodiscard]] control::actions plan_volume(const observed_volume& o);

} // namespace troupe::persistent

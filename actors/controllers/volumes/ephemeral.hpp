// Generic ephemeral volumes: a pod gets a claim for each, which it owns and which goes with it.
#pragma once

#include "actors/controllers/volumes/kinds.hpp"

namespace troupe::persistent {

/// Cheap; true also for a few pods that have none.
bool may_have_ephemeral(const api::object& pod);

struct observed_ephemeral {
  const api::object& pod;
  std::function<api::object_ptr(const std::string& name)> claim; // of its namespace; null: none
  std::string trouble{};                                         // why the last creation failed
};
[[nodiscard]] control::actions plan_ephemeral(const observed_ephemeral& o);

} // namespace troupe::persistent

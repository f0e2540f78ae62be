// The actors that can be replayed: all controllers that the generic reconciler runs.
#pragma once

#include "actors/controllers/registrations.hpp"

namespace troupe::debug {

using custom_kinds_ptr = std::shared_ptr<collector::custom_kinds_board>;
/// Makes a controller with an empty memory.
using subject =
  std::function<control::registration(const control::dependencies&, const custom_kinds_ptr&)>;

/// `path`: "leader/deployment". Null: that actor cannot be replayed.
const subject* subject_at(const std::string& path);

/// What a controller is offered where there is no cluster: default settings, no handles.
control::dependencies without_cluster();

} // namespace troupe::debug

// What a node has to know of somebody else's runtime before it starts.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <string>

namespace troupe::cri {

struct identity {
  std::string name; // what container ids begin with
  bool systemd_cgroups = false;
  std::string images{}; // a directory of their file system; empty: it does not say
  bool operator==(const identity&) const = default;
};

/// Waits until the runtime at `socket` (a path, or unix:///path) answers, at most `limit`.
result<identity> identify(const std::string& socket, duration limit);

} // namespace troupe::cri

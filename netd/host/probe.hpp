// Whether addresses answer this machine.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::host {

struct probe {
  std::string from; // an address of this machine, of the family of `to`
  std::string to;
  std::uint16_t port = 0; // TCP
  /// Only an accepted connection counts. Else a refused one does too, and the answer to a ping.
  bool must_accept = false;
  std::string device{}; // it leaves by this interface; empty: by that of its route
};

/// Sends all at once, and returns for each whether it was answered within `limit`. Needs a
/// descriptor for each, and root for pings. Fails if one cannot be sent: that says nothing of `to`.
result<std::vector<bool>> answered(const std::vector<probe>& all, duration limit);

} // namespace troupe::host

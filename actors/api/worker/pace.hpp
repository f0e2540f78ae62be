// A worker prepares one request at a time. After a request that took long, the same user's next
// ones pause, so that everybody else's are served in between (docs/adr/0037). Pure.
#pragma once

#include "config/base/clock.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace troupe::api_worker {

/// The service accounts of one namespace count as one user: a tenant can make any number of them.
class pace {
public:
  /// Preparing a request of this user took so long, and ended `now`.
  void spent(std::string_view user, duration took, instant now);
  /// How long the user's requests still pause; zero: they may run.
  [[nodiscard]] duration pause_of(std::string_view user, instant now) const;
  /// Counts a request that waits for the pause to end. False: too many do, and it is to be refused.
  [[nodiscard]] bool hold(std::string_view user);

private:
  struct pause {
    instant until{};
    std::size_t held = 0;
  };
  std::map<std::string, pause, std::less<>> pauses_;
};

} // namespace troupe::api_worker

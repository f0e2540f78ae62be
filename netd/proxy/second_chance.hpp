// A connection that was led to a dead endpoint would knock there until its client gives up: the
// kernel remembers the choice. Once the endpoint has left the rules, such connections choose anew.
#pragma once

#include "netd/model/routes.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace troupe::netd {

/// Works on a thread of its own, at most five times a second: a search of the kernel's flows takes
/// many times as long as a change of rules.
class second_chance {
public:
  /// No rule leads to these any more.
  void give(std::set<endpoint> gone);

private:
  void work(const std::stop_token& stop);

  std::mutex mutex_;
  std::condition_variable_any wake_;
  std::set<endpoint> gone_;
  std::jthread thread_; // from the first `give` on
};

} // namespace troupe::netd

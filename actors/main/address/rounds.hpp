// A driver's thread that does one thing again and again.
#pragma once

#include "config/base/clock.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>

namespace troupe::address {

/// Time for spans: it does not jump.
inline duration uptime() { return std::chrono::steady_clock::now().time_since_epoch(); }

/// False: `stop` has cut it short.
inline bool pause_for(duration span, const std::stop_token& stop = {}) {
  std::mutex alone;
  std::unique_lock held{alone};
  std::condition_variable_any{}.wait_for(held, stop, span, [] { return false; });
  return !stop.stop_requested();
}

/// `round` answers with the pause before the next one. Start it after the signals are blocked.
inline std::jthread in_rounds(std::function<duration(const std::stop_token&)> round) {
  return std::jthread{[round = std::move(round)](const std::stop_token& stop) {
    while (pause_for(round(stop), stop)) {
    }
  }};
}

} // namespace troupe::address

// The one thread of a run: work that is due, in order of its time.
#pragma once

#include "config/base/clock.hpp"

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>

namespace troupe::chaos {

class loop {
public:
  /// From any thread. Work of equal times is done in the order of these calls.
  void after(duration delay, std::function<void()> work) {
    const std::lock_guard guard{lock_};
    due_.emplace(std::chrono::steady_clock::now() + delay, std::move(work));
    changed_.notify_one();
  }

  /// Does work on the calling thread until `over` is true; asks that after each piece.
  void run_until(const std::function<bool()>& over) {
    while (!over())
      next()();
  }

  /// Drops what is not yet done.
  void clear() {
    std::unique_lock guard{lock_};
    const auto dropped = std::move(due_);
    due_.clear();
    guard.unlock(); // their destructors may call after()
  }

private:
  std::function<void()> next() {
    std::unique_lock guard{lock_};
    changed_.wait(guard, [this] { return !due_.empty(); });
    while (due_.begin()->first > std::chrono::steady_clock::now())
      changed_.wait_until(guard, due_.begin()->first);
    return std::move(due_.extract(due_.begin()).mapped());
  }

  std::mutex lock_;
  std::condition_variable changed_;
  std::multimap<std::chrono::steady_clock::time_point, std::function<void()>> due_;
};

} // namespace troupe::chaos

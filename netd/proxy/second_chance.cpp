#include "netd/proxy/second_chance.hpp"

#include "netd/host/conntrack.hpp"

#include <chrono>
#include <utility>

namespace troupe::netd {

void second_chance::give(std::set<endpoint> gone) {
  if (gone.empty())
    return;
  std::lock_guard lock(mutex_);
  gone_.merge(gone);
  if (!thread_.joinable())
    thread_ = std::jthread([this](const std::stop_token& stop) { work(stop); });
  wake_.notify_one();
}

void second_chance::work(const std::stop_token& stop) {
  constexpr std::chrono::milliseconds rest{200};
  std::unique_lock lock(mutex_);
  while (wake_.wait(lock, stop, [this] { return !gone_.empty(); })) {
    auto gone = std::exchange(gone_, {});
    lock.unlock();
    // Where it fails, those connections end by their clients' deadlines.
    (void)host::forget_unanswered([&](const std::string& ip, std::uint16_t port) {
      return gone.contains({.ip = ip, .port = port});
    });
    lock.lock();
    wake_.wait_for(lock, stop, rest, [] { return false; });
  }
}

} // namespace troupe::netd

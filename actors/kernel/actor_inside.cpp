#include "actors/kernel/actor_inside.hpp"

#include <thread>
#include <utility>

namespace troupe::kernel {

void spin_lock::wait() {
  for (int tries = 0; flag_.test_and_set(std::memory_order_acquire); ++tries)
    if (tries > 64)
      std::this_thread::yield();
}

void note_queue::push(const note& n) {
  if (count_ == 0 && !first_.message) {
    first_ = n;
    return;
  }
  if (count_ == ring_.size()) {
    std::vector<note> larger(std::max<std::size_t>(ring_.size() * 2, 8));
    for (std::size_t i = 0; i < count_; ++i)
      larger[i] = ring_[(head_ + i) & (ring_.size() - 1)];
    ring_ = std::move(larger);
    head_ = 0;
  }
  ring_[(head_ + count_++) & (ring_.size() - 1)] = n;
}

bool note_queue::take(const caf::mailbox_element* message, note& out) {
  if (first_.message == message) {
    out = std::exchange(first_, {});
    return true;
  }
  auto mask = static_cast<std::uint32_t>(ring_.size() - 1);
  for (std::size_t i = 0; i < count_; ++i) {
    if (ring_[(head_ + i) & mask].message != message)
      continue;
    out = ring_[(head_ + i) & mask];
    for (; i > 0; --i) // those before it move up
      ring_[(head_ + i) & mask] = ring_[(head_ + i - 1) & mask];
    head_ = --count_ == 0 ? 0 : (head_ + 1) & mask; // the front is in the cache
    return true;
  }
  return false;
}

void actor_core::inside::forget_notes() {
  std::lock_guard held{lock};
  noted.store(false, std::memory_order_relaxed);
  notes.clear();
  timers.clear();
}

} // namespace troupe::kernel

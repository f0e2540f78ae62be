// A disk that is full, slow or broken, as the log sees it.
#pragma once

#include "actors/chaos/model/fault.hpp"
#include "store/wal/file_layer.hpp"

#include <atomic>
#include <condition_variable>
#include <mutex>

namespace troupe::chaos {

/// Thread-safe.
class disk_faults {
public:
  /// Takes those on the disk. A sync that is being held goes by the new ones.
  void keep(const std::vector<fault>& in_force);
  bool full() const { return full_.load(std::memory_order_relaxed); }
  /// Waits as long as the disk is slow; fails while it is broken.
  result<void> before_sync();

private:
  std::atomic<bool> full_{false};
  std::atomic<bool> ill_{false}; // slow or broken
  std::mutex mutex_;
  std::condition_variable changed_;
  duration slow_{};
  bool broken_ = false;
};

/// While it is full nothing is free and no file can be made; those that are there can be written,
/// since the log's are allocated beforehand.
std::shared_ptr<wal::file_layer> make_faulty_files(std::shared_ptr<wal::file_layer> real,
                                                   std::shared_ptr<disk_faults> faults);

} // namespace troupe::chaos

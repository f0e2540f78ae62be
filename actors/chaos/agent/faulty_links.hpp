// Links that are cut, slow or lossy, as TCP shows it: frames wait, and keep their order. None is
// lost but with its link, which either end closes when it has heard nothing for too long.
#pragma once

#include "actors/chaos/model/fault.hpp"
#include "actors/kernel/links/names.hpp"
#include "config/base/random.hpp"

#include <atomic>
#include <mutex>

namespace troupe::chaos {

/// Thread-safe. `way` is in or out.
class link_faults {
public:
  /// Takes those on links.
  void keep(const std::vector<fault>& in_force);
  /// Faults name processes. Called before the links start.
  void name_by(kernel::master_test is_master) { is_master_ = std::move(is_master); }
  bool any() const { return any_.load(std::memory_order_relaxed); }

  bool is_cut(const kernel::identity& peer, direction way) const;
  /// Whether a handshake can succeed: it needs both ways.
  bool reaches(const kernel::identity& peer) const;
  /// Of one frame. Each loss costs a retransmission timeout: 200 ms, doubled each time.
  duration draw_delay(const kernel::identity& peer, direction way, random_source& random) const;
  /// Whether a frame could be delayed at all.
  bool hinders(const kernel::identity& peer, direction way) const;

private:
  std::atomic<bool> any_{false};
  mutable std::mutex mutex_;
  std::vector<fault> faults_;
  kernel::master_test is_master_;
};

/// Requires that `real` is of one thread.
std::unique_ptr<kernel::link_transport>
make_faulty_transport(std::unique_ptr<kernel::link_transport> real,
                      std::shared_ptr<const link_faults> faults);

} // namespace troupe::chaos

// The places in a real process where faults take hold: its clock, its links and its log's files.
// Without a fault each costs one load of an atomic.
#pragma once

#include "actors/kernel/clock.hpp"
#include "actors/kernel/links/asio/transport.hpp"

#include <atomic>
#include <vector>

namespace troupe::wal {
class file_layer;
}

namespace troupe::chaos {

struct fault;
class link_faults;
class disk_faults;

/// Copies are the same seams. Thread-safe.
class seams {
public:
  seams();

  /// The system's, off by skew().
  std::unique_ptr<kernel::clock> clock() const;
  duration skew() const { return duration{skew_->load(std::memory_order_relaxed)}; }
  /// The Asio transport behind the faults on links.
  std::unique_ptr<kernel::link_transport> transport(kernel::asio_transport_settings with) const;
  /// The operating system's behind the faults on the disk.
  std::shared_ptr<wal::file_layer> files() const;

  /// Of a master, before its links start: whether a master has that name (kernel::master_test).
  void name_by(std::function<bool(const std::string&)> is_master) const;
  /// These are in force from now on; those of one kind add up.
  void keep(const std::vector<fault>& in_force) const;

private:
  std::shared_ptr<std::atomic<duration::rep>> skew_;
  std::shared_ptr<link_faults> links_;
  std::shared_ptr<disk_faults> disk_;
};

} // namespace troupe::chaos

// What a node asks of systemd and of its login manager, over D-Bus. Every call blocks, for at most
// ten seconds.
#pragma once

#include "runtime/host/files.hpp"

struct sd_bus;

namespace troupe::runtime {

/// Sets properties of the unit ("kubepods.slice") until the next boot; -1: infinity.
result<void> set_slice(const std::string& unit, const std::map<std::string, std::int64_t>& values);
/// Stops it, and drops what was set.
result<void> remove_slice(const std::string& unit);

/// Makes the machine's shutdown wait. On the system bus (DBUS_SYSTEM_BUS_ADDRESS); after a failure
/// the next call connects anew. Used by one thread at a time.
class shutdown_lock {
public:
  struct news {
    bool shuts_down = false;
    duration delay{}; // how long logind waits at most (InhibitDelayMaxSec)
  };
  /// Takes the lock unless the machine shuts down, and waits up to `limit` for that to change.
  result<news> listen(duration limit);
  /// The shutdown may go on.
  void release() { lock_ = descriptor{}; }

private:
  result<void> connect();
  result<void> take();
  result<void> hear(duration limit);

  news last_;
  descriptor lock_;
  std::shared_ptr<sd_bus> bus_;
};

} // namespace troupe::runtime

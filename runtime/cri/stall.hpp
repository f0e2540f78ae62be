// Whether a pull has stalled, from what containerd and the kernel show of it. Pure.
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

namespace troupe::cri {

/// Bytes received so far, by the connection's inode.
using connections = std::map<std::uint64_t, std::uint64_t>;

/// One look at one pull.
struct pull_sight {
  std::size_t finished = 0;                   // manifests and layers that have arrived whole
  std::map<std::string, std::int64_t> open{}; // bytes written of each download under way
  std::int64_t of_node = 0;                   // likewise of all pulls together
  connections received{};                     // of the runtime, for whichever pull
};

/// A pull has stalled when it has waited for the registry for the whole deadline and got nothing.
/// One that unpacks, or waits for a layer that another pull downloads, has not.
class stall_watch {
public:
  /// containerd writes a download in pieces of so many bytes: less shows only on its connection.
  static constexpr std::uint64_t piece = 1 << 20;

  /// `shares_slots`: downloads that have not begun may be queued behind those of other pulls.
  stall_watch(duration deadline, bool shares_slots)
      : deadline_(deadline), shares_slots_(shares_slots) {}

  /// `now`: of a steady clock.
  bool stalled(pull_sight seen, duration now);
  /// A look has failed: nothing is known of the time until the next.
  void forget() { quiet_.clear(); }

private:
  bool has_moved(const pull_sight& seen) const;

  duration deadline_;
  bool shares_slots_;
  std::deque<std::pair<duration, pull_sight>> quiet_; // the looks of one deadline without progress
};

/// Whether containerd of this version ("v2.1.4") limits the downloads of all pulls together.
bool shares_download_slots(std::string_view version);

} // namespace troupe::cri

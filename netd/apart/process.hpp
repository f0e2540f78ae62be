// The process of a server that outlives the node's program: it follows the node's orders, and hands
// its sockets over to its successor.
#pragma once

#include "netd/apart/handover.hpp"

#include <optional>

namespace troupe::apart {

/// The process's first call, before it opens any file. True: it has a predecessor.
bool enter(const kind& as);
/// Waits for it. Nothing: the node has ended.
std::optional<std::string> next_order();

class duty {
public:
  virtual ~duty() = default;
  virtual void follow(std::string_view order) = 0;
  /// It knows enough to take the place of its predecessor.
  virtual bool is_complete() const = 0;
  /// From now on it reads `udp_fd` and `tcp_fd`. At most once.
  virtual void begin() = 0;
  /// It reads them no more. Whoever ended it waits until this returns.
  virtual void end() = 0;
};

/// Returns when a successor has begun, or after `stop`. Without a node also when the duty is
/// incomplete, or the file `meeting` is gone. False: that file is gone, so no server is wanted.
bool serve(duty& what, const std::string& meeting, bool succeeds);

} // namespace troupe::apart

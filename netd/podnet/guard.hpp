// Keeps the table of guard_rules.hpp in this process's network namespace, with the program nft.
#pragma once

#include "netd/host/rule_generation.hpp"
#include "netd/podnet/guard_rules.hpp"

#include <map>

namespace troupe::netd {

class overlay_guard {
public:
  /// One more node (`by` is 1) or one less (-1) is a peer at that address, from the next `commit`
  /// on.
  void count(const guarded_peer& peer, int by);
  /// Changes what differs, in one transaction. A frame without overlays removes the table.
  result<void> commit(const guard_frame& frame);
  /// Writes the table again if somebody has changed it, or if the last commit failed. True: the
  /// former. Costs one system call while no rule of the machine changes.
  result<bool> repair();

private:
  result<void> write_whole();

  guard_frame frame_;
  std::map<guarded_peer, int> peers_;
  std::map<guarded_peer, bool> changed_; // since the last commit; whether the table has it
  std::optional<std::string> written_;   // the rules as nft lists them; nothing: they are not known
  host::rule_generation rules_;
  std::optional<std::uint32_t> checked_at_;
};

/// None there is no failure.
result<void> remove_guard();

} // namespace troupe::netd

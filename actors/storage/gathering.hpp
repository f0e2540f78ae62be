// When the writes that wait at a replica go on as one batch (docs/adr/0044). Pure.
//
// A batch costs each master letters, a sync and a copy of the index's upper nodes, whatever its
// size. A lone write never waits.
#pragma once

#include "config/base/clock.hpp"

#include <cstddef>
#include <optional>

namespace troupe::storage {

class gathering {
public:
  static constexpr duration behind_at_most = 5ms;   // for the batch before
  static constexpr duration renewal_at_most = 50ms; // for other writes
  static constexpr duration after_vain_wait = 1s;   // no renewal waits
  static constexpr std::size_t full_commands = 32;  // such a batch waits for nothing
  static constexpr std::size_t full_bytes = 256U << 10U;

  /// Writes that somebody is waiting for.
  void add(std::size_t commands, std::size_t bytes, instant now);
  /// A node's lease. One that closely follows another waits for company, unless one has just
  /// waited in vain: then they come from one client, in turn.
  void add_renewal(std::size_t bytes, instant now);

  /// When the batch is to go, perhaps in the past; nothing: it is empty. `behind`: the batch before
  /// it is still under way. That counts only while renewals keep coming, as from hundreds of nodes:
  /// a few clients that each wait for their last write would only be slowed.
  std::optional<instant> due(bool behind) const;
  /// The batch has gone.
  void taken();

private:
  std::size_t commands_ = 0;
  std::size_t bytes_ = 0;
  std::optional<instant> first_write_;
  std::optional<instant> first_renewal_; // of those that wait for company
  instant last_waiting_{};               // likewise
  instant last_renewal_{};
  instant wait_again_{};
};

} // namespace troupe::storage

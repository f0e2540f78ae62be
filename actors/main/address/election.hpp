// Which master holds the virtual IP (docs/addresses.md). A Lease names it, and changes only when
// the address moves. ARP tells whether it lives. The address ends by itself unless its holder
// renews it, which it does only after a majority has confirmed the Lease. Touches only `ground`.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <optional>
#include <string>

namespace troupe::address {

struct lease {
  std::string holder;  // a master's name; empty: nobody
  std::string version; // empty: there is no Lease yet
};

/// The network and the store, as one master sees them. Calls may block.
class ground {
public:
  virtual ~ground() = default;
  virtual duration now() = 0;
  /// Linearizable.
  virtual result<lease> read() = 0;
  /// Gives the Lease a new version, unless it has changed since `was`.
  virtual result<void> write(const lease& was, const std::string& holder) = 0;
  virtual bool leads() = 0;

  virtual bool has_address() = 0;
  /// Adds the address, or starts its lifetime again.
  virtual void hold() = 0;
  virtual void drop() = 0;
  virtual void announce() = 0;
  /// Whether another machine answers for the address.
  virtual bool is_answered() = 0;
};

class election {
public:
  static constexpr duration period = 250ms; // between rounds

  election(std::string name, ground& on) : name_(std::move(name)), on_(on) {}
  void round();
  /// Gives the address up, so that another master takes it in its next round.
  void leave();

private:
  void keep();
  void contend();

  std::string name_;
  ground& on_;
  std::optional<std::string> version_; // of the Lease, as last read
  duration alive_at_{};                // the last sign of a holder: an answer, or a new version
  duration renew_at_{};
  duration held_since_{};
  duration announce_at_{};
  bool as_leader_ = false; // held without the Lease: the store is full
};

} // namespace troupe::address

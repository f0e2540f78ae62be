// The events of claims that outgrow their size. Pure.
#pragma once

#include "runtime/disks/usage.hpp"

#include <map>

namespace troupe::kubelet::mounting {

struct size_event {
  disks::local_claim about;
  bool warning = true;
  std::string reason;
  std::string message;
};

/// Tells when a claim becomes full or goes over its size, again every `repeat_every` while that
/// lasts (`troupe why` reads the events), and when it ends.
class overruns {
public:
  static constexpr duration repeat_every = 10min;

  /// `now`: of a steady clock.
  std::vector<size_event> news(const disks::claim_uses& all, duration now);

private:
  struct told {
    disks::fill was = disks::fill::within;
    duration at{};
  };
  std::map<std::string, told> told_; // by the claim's uid
};

} // namespace troupe::kubelet::mounting

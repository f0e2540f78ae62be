// Measures the directories of claims, and keeps their quotas at their sizes.
#pragma once

#include "runtime/disks/driver.hpp"
#include "runtime/disks/ledger.hpp"

namespace troupe::disks {

/// Thread-safe. A directory with a quota costs a few system calls; others are walked, one at a
/// time.
class survey {
public:
  /// `held` must outlive it.
  survey(std::string data_dir, const options& with, const ledger& held)
      : data_dir_(std::move(data_dir)), with_(with), held_(held) {}

  /// See the same of `driver`.
  void follow(const std::vector<local_claim>& all);
  void measure(urgency how);
  claim_uses uses() const;

  /// A pod has begun or ceased to use it: it is measured again, even if none holds it then.
  void touch(const std::string& directory);

private:
  struct entry {
    claim_use use;
    bool touched = true;
    std::optional<duration> measured{}; // when, by a steady clock
    duration walk{};                    // how long that took
  };
  std::vector<local_claim> take_due(urgency how);
  void measure_one(const local_claim& claim);

  std::string data_dir_;
  options with_;
  const ledger& held_;
  std::timed_mutex measuring_;
  mutable std::mutex mutex_;
  std::map<std::string, entry> all_; // by directory
};

} // namespace troupe::disks

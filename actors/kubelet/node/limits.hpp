// What of a node is not for pods: reserved amounts, and the thresholds below which it is short.
#pragma once

#include "actors/kubelet/pod/view.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe::kubelet {

/// An amount, or a share of what there is.
struct threshold {
  std::uint64_t amount = 0;
  double percent = 0;
  std::uint64_t of(std::uint64_t capacity) const {
    return percent == 0 ? amount
                        : static_cast<std::uint64_t>(percent * static_cast<double>(capacity) / 100);
  }
  bool operator==(const threshold&) const = default;
};

/// evictionHard. A signal that it does not name has none.
struct thresholds {
  threshold memory{.amount = 100U << 20}; // memory.available
  threshold disk{.percent = 10};          // nodefs.available; images lie on the same disk
  threshold inodes{.percent = 5};         // nodefs.inodesFree
  threshold pids{};                       // pid.available
  bool operator==(const thresholds&) const = default;
};

/// Of "cpu", "memory" and "ephemeral-storage". `what` is named in a failure.
result<amounts> reserved_of(const std::string& what, const std::map<std::string, std::string>& in);
result<thresholds> thresholds_of(const std::map<std::string, std::string>& in);
/// A line for each entry of such a setting that is known and not served. Those of `standard` were
/// not asked for.
std::vector<std::string> without_effect(const std::string& what,
                                        const std::map<std::string, std::string>& in,
                                        const std::map<std::string, std::string>& standard = {});

} // namespace troupe::kubelet

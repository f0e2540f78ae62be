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

/// What a node may run short of: the signals of evictionHard and evictionSoft.
enum class scarce : std::uint8_t { memory, disk, inodes, image_disk, image_inodes, pids };

/// A signal that the setting does not name has none.
struct thresholds {
  threshold memory{.amount = 100U << 20}; // memory.available
  threshold disk{.percent = 10};          // nodefs.available
  threshold inodes{.percent = 5};         // nodefs.inodesFree
  threshold image_disk{.percent = 15};    // imagefs.available
  threshold image_inodes{};               // imagefs.inodesFree
  threshold pids{};                       // pid.available
  bool operator==(const thresholds&) const = default;

  const threshold& of(scarce what) const;
};

/// Pods are evicted only when the node has been below it for `after`.
struct soft_threshold {
  threshold least;
  duration after{};
  bool operator==(const soft_threshold&) const = default;
};

/// Of "cpu", "memory", "ephemeral-storage" and, among the others, "pid". `what` is named in a
/// failure.
result<amounts> reserved_of(const std::string& what, const std::map<std::string, std::string>& in);
result<thresholds> thresholds_of(const std::map<std::string, std::string>& in);
/// Fails also when a signal has no grace period.
result<std::map<scarce, soft_threshold>>
soft_thresholds_of(const std::map<std::string, std::string>& in,
                   const std::map<std::string, duration>& grace);

} // namespace troupe::kubelet

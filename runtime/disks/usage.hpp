// What the claims use that are directories of this node, and what is said about it. Pure.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/finding.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::disks {

struct local_claim {
  std::string directory; // its volume's handle
  std::string ns;        // of the claim that has it, or had it last
  std::string name;
  std::string uid;
  std::int64_t size = 0; // bytes
  bool bound = true;     // else the claim is gone, and its data was kept
  bool operator==(const local_claim&) const = default;
};

enum class fill : std::uint8_t { within, full, over };

struct claim_use {
  local_claim of;
  instant at{}; // of the measurement
  std::int64_t bytes = 0;
  std::int64_t inodes = 0;
  std::int64_t free_bytes = 0; // of its file system
  std::int64_t free_inodes = 0;
  bool limited = false;      // by a quota
  bool on_node_disk = false; // the file system is that of the node's data directory
  std::string trouble{};     // why its quota could not be set
  std::vector<std::pair<std::string, std::string>> pods{}; // uid, and its name for the volume

  /// Bytes that it may still write without going over its size.
  std::int64_t available() const;
  /// Full: its quota has less than a hundredth left.
  disks::fill fill() const;
};
using claim_uses = std::vector<claim_use>;

/// "1.5Gi": rounded up.
std::string size_text(std::int64_t bytes);
/// "The claim a/data uses 1.5Gi; its size is 1Gi."
std::string use_text(const claim_use& u);

/// Claims over their size, and quotas that could not be set.
checkup::findings findings_of(const claim_uses& all);

/// The claim to blame when the node's disk runs out of bytes or `inodes`, of which it has `in_all`:
/// the one that is furthest over its size, else the largest. Null: none has a twentieth of the
/// disk.
const claim_use* filler_of(const claim_uses& all, bool inodes, std::uint64_t in_all);

/// How long after a walk that took `own` the next one of that directory is due, so that all walks
/// together take a hundredth of the time. `sum_of_roots`: of the seconds that each walk takes. By
/// square roots, small directories stay fresh beside large ones, and large ones beside many.
duration pause_after_walk(duration own, double sum_of_roots);
double root_of(duration walk);

} // namespace troupe::disks

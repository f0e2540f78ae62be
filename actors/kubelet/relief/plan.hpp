// Which images and which pods have to go when disk space, inodes or process ids run out. Pure.
#pragma once

#include "actors/kubelet/node/pressure.hpp"
#include "runtime/disks/usage.hpp"

#include <set>

namespace troupe::kubelet::relief {

/// Whoever has just pulled an image is about to use it.
inline constexpr duration least_image_age = 2min;

/// Remembers when each image was last used. Times are those of a steady clock.
class image_book {
public:
  /// `used`: ids, digests or tags. Answers what may go, the longest unused first. An image without
  /// a registry's digest was imported and could not be pulled again: it stays.
  std::vector<runtime::image> spare(const std::vector<runtime::image>& all,
                                    const std::set<std::string>& used, instant now);

private:
  std::map<std::string, instant> last_use_; // by id; or when it came
  bool looked_ = false;
};

/// Of the disk that images lie on, 0 to 100.
double used_percent(const runtime::machine_facts& machine);

/// What a running pod takes of the node.
struct footprint {
  const pod* who = nullptr;
  std::map<std::string, std::int64_t> containers; // bytes of writable layer and logs, by name
  std::map<std::string, std::int64_t> volumes;    // bytes of each emptyDir on the disk
  std::int64_t inodes = 0;                        // of logs and emptyDirs
  std::int64_t threads = 0;
  std::int64_t beside_images = 0; // of those bytes, where images have a file system of their own
  std::int64_t beyond_claims = 0; // bytes by which its claims on this disk exceed their sizes

  std::int64_t bytes() const;
};

/// First goes who uses more than it asked for (of the disk), of those the least important, of those
/// who uses most. Static and critical pods stay.
std::optional<eviction> choose_victim(const shortage& lack, const std::vector<footprint>& all);

/// What evictions and events say of the claim that fills the disk.
std::string blame_of(const disks::claim_use& filler, scarce of);

/// Whether it has a limit of ephemeral-storage, or an emptyDir on the disk with a sizeLimit.
bool has_disk_limit(const pod& p);
/// Nothing: it keeps within those.
std::optional<eviction> over_limit(const footprint& of);

inline bool is_on_disk(const volume& v) { return v.source == "emptyDir" && v.medium.empty(); }

} // namespace troupe::kubelet::relief

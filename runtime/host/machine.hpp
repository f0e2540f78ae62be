// What a kubelet asks of its machine beside the runtime: directories, files, facts. Blocking; used
// on a pool's threads. The simulation has a machine of nothing.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"
#include "runtime/base/types.hpp"
#include "runtime/host/net_check.hpp"
#include "runtime/stream/log_files.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe::runtime {

struct file_to_write {
  std::string path;
  std::string content;
  std::uint32_t mode = 0644;
  std::int64_t owner = 0;
  std::string after; // a file of the node whose text comes first; empty: none
  bool fills = false; // an empty one that is there, and may be mounted already
  bool operator==(const file_to_write&) const = default;
};
struct directory_to_make {
  std::string path;
  std::uint32_t mode = 0755;
  bool memory = false;         // a tmpfs
  std::int64_t size_limit = 0; // of a tmpfs, bytes; 0: half of the machine's memory
  std::int64_t group = -1;     // owner group, with the set-group bit; -1: as it is
  bool volume = false;         // containers may change it: left alone once it is there
  std::int64_t page_bytes = 0; // a hugetlbfs with pages of this size; 0: none
  std::vector<std::string> layers{}; // directories shown as one, read-only, the top first
  bool operator==(const directory_to_make&) const = default;
};
/// A directory whose files follow a ConfigMap or Secret: all change at once, by one link, and only
/// when something differs.
struct content_to_show {
  std::string path;
  std::vector<file_to_write> files; // paths below it
  bool memory = false;              // never written to a disk: secrets and tokens
  std::int64_t group = -1;          // owner group of all of it; -1: as it is
  bool operator==(const content_to_show&) const = default;
};
/// A part of a volume that a container mounts (subPath). Links lead to what is in the volume only.
struct subpath_to_mount {
  std::string volume;
  std::string below;   // made, like the volume's top, when it is not there
  std::string at;      // where it is bound, and nobody can exchange it any more
  bool shared = false; // the node sees what a container mounts in it
  bool operator==(const subpath_to_mount&) const = default;
};
/// A file that a container has written. Its links, too, lead to what is in the volume only.
struct file_to_read {
  std::string volume;
  std::string below;
  std::size_t most = 0; // bytes
};
/// What a control group gets. 0: left as it is; a limit of -1: none.
struct group_to_limit {
  std::string path;
  std::int64_t cpu_shares = 0;
  std::int64_t cpu_quota = 0; // microseconds per 100 ms
  std::int64_t memory_bytes = 0;
  bool sum_of_parts = false; // as many shares as the groups below it have together
  std::int64_t pids = 0;
  std::map<std::string, std::int64_t> huge_pages{}; // bytes by the kernel's name of a size: "2MB"
  bool operator==(const group_to_limit&) const = default;
};
/// A path of the node that a pod mounts, and what must be there (hostPath's type).
struct path_to_check {
  std::string path;
  std::string type;
  bool operator==(const path_to_check&) const = default;
};

/// What must be there before a container is created.
struct preparation {
  std::vector<path_to_check> paths;
  std::vector<directory_to_make> directories;
  std::vector<content_to_show> contents;
  std::vector<file_to_write> files;
  std::vector<subpath_to_mount> subpaths;
  std::vector<group_to_limit> groups;
  bool operator==(const preparation&) const = default;
};

/// The logs of a pod whose name is not known.
struct nameless_logs {
  std::string root; // empty: none
  std::string uid;
  bool operator==(const nameless_logs&) const = default;
};

/// What a pod leaves behind. The directories go last, in their order.
struct remains {
  std::vector<std::string> directories; // what is mounted below stays as it is elsewhere
  std::vector<std::string> cgroups;
  std::vector<group_to_limit> groups; // those above, afterwards
  nameless_logs logs{};
  bool operator==(const remains&) const = default;
};

/// How much there is of something.
struct stock {
  std::uint64_t all = 0; // 0: not known
  std::uint64_t available = 0;
  bool operator==(const stock&) const = default;
};

/// What does not change while the kubelet runs, or only slowly.
struct machine_facts {
  std::string hostname;
  std::uint32_t cpus = 1;
  std::uint64_t memory_bytes = 0;
  std::uint64_t memory_available = 0;
  std::uint64_t disk_bytes = 0; // of the file system of the data directory
  std::uint64_t disk_available = 0;
  std::uint64_t inodes = 0;
  std::uint64_t inodes_available = 0;
  std::string kernel;       // 6.1.0-18-amd64
  std::string os_image;     // Debian GNU/Linux 12 (bookworm)
  std::string architecture; // amd64
  std::string machine_id;
  std::string system_uuid;
  std::string boot_id;
  bool swap = false;
  bool bridges_filtered = true; // packets between ports of a bridge pass the rules for IP packets
  runtime::dns_config dns;      // of resolv.conf
  stock image_bytes{};          // where images and writable layers have a file system of their own
  stock image_inodes{};
  stock pids{};
  std::uint64_t pods_memory = 0;                     // the working set of all pods, bytes
  std::map<std::int64_t, std::int64_t> huge_pages{}; // bytes set aside, by the bytes of one page
  bool operator==(const machine_facts&) const = default;
};

class host {
public:
  virtual ~host() = default;
  /// Fails with what to tell of it.
  virtual result<void> check(const net_check& what) = 0;
  virtual result<void> prepare(const preparation& what) = 0;
  virtual result<void> clean(const remains& what) = 0;
  virtual result<machine_facts> facts() = 0;
  /// The names in the directory that has one for each pod.
  virtual std::vector<std::string> pods_in(const std::string& /*root*/) { return {}; }
  /// See runtime/stream/log_files.hpp.
  virtual result<std::vector<stream::rotated_log>>
  rotate_logs(const std::string& root, const std::vector<stream::writer>& running,
              const stream::log_limits& limits) = 0;
  virtual result<void> restore_log(const stream::rotated_log& log) = 0;
  virtual result<void> link_log(const std::string& root, const std::string& path,
                                const std::string& name) = 0;
  virtual result<void> remove_log(const std::string& root, const std::string& path,
                                  const std::string& name) = 0;
  virtual result<std::string> last_words(const std::string& message, const std::string& log) = 0;
  /// Nothing: this machine's containers have no files. Fails with not_found when it is not there.
  virtual result<std::optional<std::string>> read(const file_to_read&) {
    return std::optional<std::string>{};
  }
};

/// Where all pods together are.
struct pods_place {
  group_to_limit group{};                  // with what it is held to; no path: there is none
  std::function<std::uint64_t()> memory{}; // its working set; may be null
  std::string images{};                    // a directory; empty: on the disk of the data directory
};

/// This machine. Facts of disks are those of `data_dir`.
std::shared_ptr<host> make_host(std::string data_dir, std::string resolv_conf,
                                pods_place pods = {});
/// Prepares and cleans nothing; answers these facts.
std::shared_ptr<host> make_simulated_host(machine_facts facts);

} // namespace troupe::runtime

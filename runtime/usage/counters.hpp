// What the kernel has counted of control groups (version 1 and 2), of the machine and of network
// interfaces. Blocking, though only on files that are in memory. What a kernel lacks reads as 0.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace troupe::usage {

/// Times are nanoseconds and counts run since the group was made; sizes are bytes.
struct counters {
  std::uint64_t cpu = 0;
  std::uint64_t memory = 0;      // with the cache
  std::uint64_t working_set = 0; // without the cache that was not used lately
  std::uint64_t rss = 0;
  std::uint64_t cache = 0;
  std::uint64_t faults = 0;
  std::uint64_t major_faults = 0;
  // -- only with detail::all
  std::uint64_t memory_limit = 0; // 0: none
  std::uint64_t oom_kills = 0;
  std::uint64_t quota = 0;  // microseconds per period; 0: none
  std::uint64_t period = 0; // microseconds
  std::uint64_t periods = 0;
  std::uint64_t throttled_periods = 0;
  std::uint64_t throttled = 0;
  std::uint64_t threads = 0;
};

struct traffic {
  std::uint64_t bytes = 0;
  std::uint64_t packets = 0;
  std::uint64_t errors = 0;
  std::uint64_t dropped = 0;
};
struct interface {
  std::string name;
  traffic received;
  traffic sent;
};

enum class detail : std::uint8_t { cpu_and_memory, all };

class kernel_files {
public:
  explicit kernel_files(std::string cgroups = "/sys/fs/cgroup", std::string proc = "/proc");

  /// `group`: "/kubepods/pod1". Nothing: it is not there, or went while it was read.
  std::optional<counters> of_group(const std::string& group, detail how) const;
  /// The group of the container with this id below its pod's, as runtimes name it; empty: none.
  std::string container_group(const std::string& pod_group, const std::string& id) const;
  /// Its working set is what is not available to new programs; its limit all of its memory.
  counters of_machine() const;
  /// Those that the processes of a group see, or this process for ""; not loopback, nor a node's
  /// ends of its pods' links.
  std::vector<interface> interfaces(const std::string& group) const;
  /// Whether a TCP port at which something listens in that group's network has a connection from
  /// another address that may still want an answer.
  bool has_clients(const std::string& group) const;

private:
  std::string first_process(const std::string& group) const;
  std::string folder(const char* controller, const std::string& group) const;
  void add_limits(const std::string& group, counters& to) const;

  std::string cgroups_;
  std::string proc_;
  bool unified_;
};

} // namespace troupe::usage

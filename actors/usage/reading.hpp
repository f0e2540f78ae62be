// What a node and its pods use at one moment, and how fast they used the processor before it. Pure.
#pragma once

#include "config/api/object.hpp"
#include "runtime/base/types.hpp"
#include "runtime/disks/usage.hpp"
#include "runtime/usage/counters.hpp"

#include <deque>

namespace troupe::usage {

/// A machine, a pod or a container.
struct consumer {
  std::string name;
  std::string id;    // a container's, a pod's uid; the node has none
  std::string group; // its control group; empty: not known
  instant started{};
  std::optional<counters> used; // nothing: it could not be read
  duration window{};            // over which `nanocores` is the mean; 0: there is none yet
  std::uint64_t nanocores = 0;
  std::vector<interface> interfaces;
};

struct container_reading : consumer {
  std::string image;
  std::optional<std::uint64_t> written; // bytes of its writable layer
};

struct pod_reading : consumer {
  std::string ns;
  std::vector<container_reading> containers; // those that run
};

/// Of the file system that has the node's data.
struct disk_reading {
  std::uint64_t bytes = 0;
  std::uint64_t available = 0;
  std::uint64_t inodes = 0;
  std::uint64_t inodes_available = 0;
};

struct reading {
  instant at{};
  duration steady{}; // the same moment by a clock that never jumps
  consumer node;
  std::uint32_t cpus = 0;
  disk_reading disk;
  std::vector<pod_reading> pods;
  disks::claim_uses claims{}; // as they were last measured

  /// Every container was read.
  bool complete() const;
  /// Takes in the writable layers, and the figures of containers without a control group to read:
  /// simulated ones, those in virtual machines.
  void add(const std::vector<runtime::usage>& of_runtime);
};

/// A pod and its running containers as its status names them, without figures.
pod_reading outline_of(const api::object& pod);

/// Remembers processor times, and makes rates of them.
class rates {
public:
  /// A rate is the mean of at least so long, once the consumer was known for so long.
  static constexpr duration usual_window = 10s;

  /// Sets `window` and `nanocores` of all in it. Readings come in the order of `steady`.
  void apply(reading& to);

private:
  struct mark {
    duration steady;
    std::uint64_t cpu;
  };
  std::map<std::string, std::deque<mark>> marks_; // by id, the oldest first
};

} // namespace troupe::usage

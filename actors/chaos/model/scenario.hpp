// A scenario as a value: the workload, the faults with their victims and schedule, what must hold.
#pragma once

#include "actors/chaos/model/fault.hpp"

#include <optional>

namespace troupe::chaos {

/// Drawn evenly from the seed, both ends included.
struct span_range {
  duration least{};
  duration most{};
  bool operator==(const span_range&) const = default;
};

/// Workloads that a run makes in its own namespace, and keeps changing.
enum class application : std::uint8_t {
  deployment,   // scaled and rolled, behind a Service
  stateful_set, // scaled and rolled
  daemon_set,
  jobs,     // created and deleted
  services, // with node ports, created and deleted
};

struct workload {
  std::uint32_t clients = 0; // that read, write and create ConfigMaps; 0 to 64
  duration pace = 20ms;      // of one client between two requests
  std::vector<application> applications{};
  std::uint32_t replicas = 4;           // the usual size of each; 1 to 10,000
  duration change_every = 3s;           // 0: the applications are left alone
  std::string image{};                  // of their containers; empty: the one of sandboxes
  std::vector<std::string> manifests{}; // the user's objects as JSON, made in the run's namespace
  bool operator==(const workload&) const = default;
};

/// One entry of `faults:`.
struct fault_rule {
  /// All but the victim and the span. Its `peers` may be "masters", "nodes", "leader" or names.
  fault like;
  /// "leader", "follower", "master", "node", "any", "all-masters", or a pattern of names.
  std::string process{};
  std::string actor{}; // a pattern of paths, with * and **
  std::string pods{}; // KIND/NAME of their workload; empty: those that are expected, else the run's
  std::optional<duration> at{}; // the first, so long after the start; none: within `every`
  span_range every{};           // from the start of one to that of the next; 0: once
  span_range lasts{};
  bool operator==(const fault_rule&) const = default;
};

/// Requests to the user's application, and how many may fail.
struct probe {
  std::string url;       // http:// or https://; or service/NAME[:PORT][/PATH], by its node port
  duration every = 50ms; // open loop: the next does not wait for the answer
  /// A later answer, or a code of 400 or more, is a failure. A connection that was led to a node
  /// without power is answered after its next SYN, 1 s or 3 s later (docs/adr/0026).
  duration deadline = 5s;
  double budget = 0.02;         // the share that may fail, 0 to 1
  duration longest_outage = 2s; // without one success
  /// Requests that had reached a server when a node lost power count neither way.
  bool except_in_flight = false;
  bool operator==(const probe&) const = default;
};

/// Beside the invariants, which always must hold.
struct expectations {
  std::string ns{};                 // of the user's application; empty: the run's own
  std::vector<std::string> ready{}; // KIND/NAME: ready before the first fault and after the last
  std::vector<probe> probes{};
  duration settle_within = 2min;          // after the last fault has ended
  std::optional<duration> write_within{}; // the longest time without an acknowledged write
  bool operator==(const expectations&) const = default;
};

struct scenario {
  std::string name;
  std::string about{};  // one sentence
  duration lasts = 30s; // the time in which faults begin
  std::uint32_t least_masters = 1;
  std::uint32_t least_nodes = 0;
  bool majority = false; // its faults may take a majority, if the user agrees
  chaos::workload workload{};
  std::vector<fault_rule> faults{};
  expectations expect{};
  bool operator==(const scenario&) const = default;
};

} // namespace troupe::chaos

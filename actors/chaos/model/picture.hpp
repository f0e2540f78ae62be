// The processes of a cluster at one moment: the answer of GET /troupe/chaos/processes.
#pragma once

#include "actors/chaos/model/fault.hpp"

namespace troupe::chaos {

struct seen_actor {
  std::string path;
  std::uint32_t restarts = 0;
  std::string last_death{}; // why its previous incarnation ended; empty: there was none
  bool kill_only = false;   // its messages cannot be held
  bool vital = false;       // its death ends the process
  bool operator==(const seen_actor&) const = default;
};

struct seen_process {
  std::string name;
  bool master = false;
  std::string silent{};     // why it did not answer; then all below is empty
  std::uint64_t life = 0;   // differs after each start of the process
  std::uint64_t memory = 0; // resident bytes that no file backs; 0: not measured
  std::uint32_t descriptors = 0;
  std::uint32_t threads = 0;
  /// Of those descriptors: connections to a master's API whose other end is open.
  std::uint32_t clients = 0;
  std::vector<fault_kind> lacks{};  // kinds that it cannot do to itself, as without containerd
  std::vector<fault> faults{};      // in force; `lasts` is what remains
  std::vector<seen_actor> actors{}; // empty unless they were asked for
  bool operator==(const seen_process&) const = default;
};

struct picture {
  std::string leader; // empty: the master that answered knows of none
  std::uint64_t term = 0;
  std::vector<seen_process> processes; // masters first, each group by name
  bool operator==(const picture&) const = default;

  const seen_process* find(std::string_view name) const;
};

nlohmann::json json_of(const seen_process& p);
nlohmann::json json_of(const picture& p);
/// Both fail with bad_request. Keys and kinds of a later version are left out.
result<seen_process> read_process(const nlohmann::json& tree);
result<picture> read_picture(const nlohmann::json& tree);

/// Fails with conflict when `f` would leave no majority of sound masters and does not say that it
/// may. A master is sound when it answers and no fault disables it. A link counts against the
/// master that has the fault, so this errs on the safe side.
result<void> check_majority(const picture& now, const fault& f);

} // namespace troupe::chaos

// One fault with its victim, as a value: what a run orders and what a process does to itself.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::chaos {

/// Every fault ends by itself within this time.
inline constexpr duration longest_fault = 5min;

enum class fault_kind : std::uint8_t {
  kill_actor,
  pause_actor,        // its messages wait
  slow_actor,         // it takes one message each `by`
  drop_messages,      // `percent` of those sent to it
  delay_messages,     // each comes `by` later
  duplicate_messages, // `percent` of those sent to it
  kill_process,       // SIGKILL; it stays down while the fault lasts
  freeze_process,     // SIGSTOP
  power_off,          // a node's program, runtime and containers die at once
  cut_link,           // to `peers`, in the direction `ways`
  slow_link,          // frames take `by` longer
  lossy_link,         // `percent` of the frames are lost and sent again, as TCP would
  fill_disk,          // a master's log finds no room
  slow_disk,          // each sync takes `by` longer
  fail_sync,          // a sync fails, which ends the master
  jump_clock,         // the wall clock is off by `by`, which may be negative
  kill_containerd,
  freeze_containerd,
  kill_container, // SIGKILL to its first process
  delete_pod,     // through the API, with its grace period
  roll_workload,  // through the API, as `kubectl rollout restart` does
};
/// It is a request like any other, and no process does it to itself.
inline bool is_request(fault_kind kind) {
  return kind == fault_kind::delete_pod || kind == fault_kind::roll_workload;
}

/// What a kind of fault strikes.
enum class target : std::uint8_t { actor, process, master, node, pod };

/// One row of the table of kinds.
struct kind_facts {
  fault_kind kind;
  std::string_view name; // as users write it: "kill-actor"
  chaos::target strikes;
  duration usual_span;        // how long it lasts unless told; 0: it is over at once
  duration usual_by;          // 0: it takes no `by`
  std::uint8_t usual_percent; // 0: it takes no `percent`
  bool disables;              // a master under it does not count towards the majority
  std::string_view meaning;   // for `troupe chaos list`
};
std::span<const kind_facts> fault_kinds();
const kind_facts& facts_of(fault_kind kind);
/// Fails with bad_request, listing the names.
result<fault_kind> kind_named(std::string_view name);

enum class direction : std::uint8_t {
  both,
  in,  // the victim hears nothing
  out, // nobody hears the victim
};
std::string_view name_of(direction ways);
result<direction> direction_named(std::string_view name);

struct fault {
  fault_kind kind = fault_kind::kill_actor;
  std::string process;              // a master or a node; of a pod's fault, the pod's node
  std::string actor{};              // its path in the process
  std::string message_type{};       // empty: all that can be lost or repeated in a real cluster
  std::vector<std::string> peers{}; // the other ends of the links; empty: all
  direction ways = direction::both;
  std::string ns{};
  std::string pod{};
  std::string container{};  // empty: the pod's first
  duration lasts{};         // 0 to longest_fault
  duration by{};            // up to a minute; of a clock, up to 10 years either way
  std::uint8_t percent = 0; // 1 to 100 where the kind takes one
  bool majority = false;    // it may leave the masters without a majority
  std::string workload{};   // of roll_workload: the pod's, as KIND/NAME
  bool operator==(const fault&) const = default;
};

/// Fails with bad_request, naming the field that is missing or out of its range.
result<void> check(const fault& f);
/// The body of POST /troupe/chaos/strike.
nlohmann::json json_of(const fault& f);
/// Also checks it. An unknown key is a failure.
result<fault> read_fault(const nlohmann::json& tree);
/// "freeze master-2 for 3s"
std::string describe(const fault& f);
/// Whether a master under it cannot vote or keep the log. Killing its root, links or replica is so.
bool disables(const fault& f);

} // namespace troupe::chaos

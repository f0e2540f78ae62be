// Whom a planned fault strikes. Pure.
//
// The draw ranks all candidates by their names, and the first that can be struck is taken. So the
// same draw finds the same victim when others come and go.
#pragma once

#include "actors/chaos/model/picture.hpp"
#include "actors/chaos/model/scenario.hpp"
#include "actors/chaos/run/schedule.hpp"

namespace troupe::chaos {

/// The reasons when a rule's patterns match nothing.
inline constexpr const char* no_such_process = "the cluster has no such process";
inline constexpr const char* no_such_actor = "no such actor can take this fault";

/// `*` stands for any characters but the slash, `**` for any.
bool matches(std::string_view pattern, std::string_view text);
/// A candidate's place in the draw; the least is first.
std::uint64_t rank_of(std::uint64_t draw, std::string_view name);

/// "kill-process of leader", for messages.
std::string describe(const fault_rule& rule);
/// The rule's fault with its patterns in place of a victim: what a skipped blow shows.
fault unaimed(const fault_rule& rule, const planned_fault& planned);
/// Why no process of this cluster can ever be the rule's victim; empty: one may be.
std::string hopeless(const picture& now, const fault_rule& rule, const std::string& spare);

struct victims {
  std::vector<fault> faults; // one; of all-masters one for each
  std::string remark{};      // where `spare` changed the choice
};

/// For all kinds but those of pods. Takes a majority of the masters only if `rule.like` says so,
/// and never the last sound node. Fails with conflict, saying what is in the way now.
result<victims> choose(const picture& now, const fault_rule& rule, const planned_fault& planned,
                       const std::string& spare);

/// For the kinds of pods. `list` is the API's list of a namespace's pods, `workloads` are KIND/NAME
/// (none: any pod). Fails likewise.
result<victims> choose_pod(const picture& now, const fault_rule& rule, const planned_fault& planned,
                           std::string_view list, const std::vector<std::string>& workloads);

} // namespace troupe::chaos

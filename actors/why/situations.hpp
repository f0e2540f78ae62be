// The table of all situations: of which kind of object, when each applies, who tells of it.
//
// To add one: a function in the file of its subject, its name below, and a row in situations.cpp,
// whose place says what is more important. tests/unit/actors/why/situations.yaml has to show it.
#pragma once

#include "actors/why/answer.hpp"
#include "actors/why/facts.hpp"

#include <span>

namespace troupe::why {

enum class subject : std::uint8_t {
  pod,
  workload,
  job,
  cron_job,
  service,
  name_space,
  claim,
  volume,
  node,
  any,  // of the kinds that have no subject of their own
  every // of all kinds
};

/// A function that tells of one situation; nothing, when it does not apply.
using tells = std::optional<finding>(const facts& f, const json& object);

enum class weight : std::uint8_t {
  cause, // it explains what is wrong
  state, // looked at only when nothing is wrong: "runs and is ready"
};

struct situation {
  subject of;
  std::string_view id;        // stable: programs read it
  std::string_view when;      // when it applies, in words
  std::string_view otherwise; // what is ruled out when it does not; empty: not worth a line
  tells* tell;
  why::weight weight = weight::cause;

  bool is_of(subject s) const { return of == s || of == subject::every; }
};

std::span<const situation> situations();
subject subject_of_kind(const kind& k);

/// The first situation of the table that applies, and what it says.
struct told_finding {
  const situation* row = nullptr;
  finding what;
};
std::optional<told_finding> first_cause(const facts& f, subject of, const json& object);

// pod_ending.cpp
tells pod_held, pod_on_lost_node, pod_stopping, pod_overdue, pod_evicted, pod_deadline,
  pod_refused_by_node, pod_disrupted, pod_failed, pod_succeeded;
// scheduling.cpp
tells pod_gated, pod_foreign_scheduler, pod_awaits_claim, pod_awaits_room, pod_without_nodes,
  pod_fits_nowhere, pod_as_scheduler_says, pod_fits_now;
// pod_starting.cpp
tells pod_node_missing, pod_node_silent, pod_image, pod_config, pod_volume, pod_sandbox,
  pod_command, pod_init_runs, pod_pulls, pod_starts;
// pod_running.cpp
tells pod_out_of_memory, pod_killed_by_probe, pod_crashes, pod_hook, pod_startup_probe, pod_unready,
  pod_gate_open, pod_resizes, pod_restarted, pod_ready;
// workload.cpp
tells workload_unseen, workload_paused, workload_quota, workload_security, workload_account,
  workload_cannot_create, workload_pods, workload_settles, workload_replaced, workload_empty,
  workload_held_back, workload_moves, workload_fine;
// batch.cpp
tells batch_suspended, job_failed, job_cannot_create, job_pods, job_state, cron_never, cron_overdue,
  cron_waits;
// service.cpp
tells service_external, service_by_hand, service_selects_nothing, service_port_name,
  service_pods_unready, service_awaits_address, service_port_closed, service_late, service_serves;
// service_rules.cpp
tells pod_awaits_rules, workload_awaits_rules;
// name_space.cpp
tells namespace_finalizers, namespace_failure, namespace_empties, namespace_held, namespace_closing,
  namespace_active;
// claim.cpp
tells claim_in_use, claim_lost, claim_class, claim_waits_for_pod, claim_unbound, claim_outgrown,
  claim_bound, volume_in_use, volume_released, volume_state;
// node.cpp
tells node_never_spoke, node_silent, node_unfit, node_not_ready, node_pressure, node_has_problem,
  node_cordoned, node_tainted, node_ready;
// any.cpp
tells object_set_aside, object_held, object_idle, budget_blocks, quota_full, object_condition,
  object_warned;

} // namespace troupe::why

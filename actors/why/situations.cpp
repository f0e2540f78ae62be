#include "actors/why/situations.hpp"

#include <array>

namespace troupe::why {
namespace {

constexpr auto state = weight::state;

constexpr std::array rows{
  situation{subject::every, "object-set-aside", "its controller or its node has given it up", "",
            object_set_aside},
  // -- pods that go or have gone
  situation{subject::pod, "pod-held", "it is deleted, nothing of it runs, and a finalizer keeps it",
            "no finalizer keeps it", pod_held},
  situation{subject::pod, "pod-on-lost-node", "it is deleted, and its node does not answer",
            "its node answers", pod_on_lost_node},
  situation{subject::pod, "pod-awaits-rules", "it is to end, and still is in nodes' service rules",
            "", pod_awaits_rules},
  situation{subject::pod, "pod-stopping", "it is deleted, and its grace period runs", "",
            pod_stopping},
  situation{subject::pod, "pod-overdue", "it is deleted, and its grace period is over",
            "it is not being deleted", pod_overdue},
  situation{subject::pod, "pod-evicted", "its kubelet ended it for want of memory or disk space",
            "it was not evicted", pod_evicted},
  situation{subject::pod, "pod-deadline", "its activeDeadlineSeconds are over", "", pod_deadline},
  situation{subject::pod, "pod-refused-by-node", "its kubelet did not take it", "",
            pod_refused_by_node},
  situation{subject::pod, "pod-disrupted", "the cluster ended it: preemption, a taint, a lost node",
            "", pod_disrupted},
  situation{subject::pod, "pod-failed", "a container failed and is not started again",
            "it has not failed", pod_failed},
  situation{subject::pod, "pod-succeeded", "all containers ended with exit code 0", "",
            pod_succeeded, state},
  // -- pods without a node
  situation{subject::pod, "pod-gated", "it has scheduling gates", "no scheduling gate holds it",
            pod_gated},
  situation{subject::pod, "pod-foreign-scheduler", "it names another scheduler", "",
            pod_foreign_scheduler},
  situation{subject::pod, "pod-awaits-claim", "a claim that it uses is missing, lost or not bound",
            "no claim holds it up", pod_awaits_claim},
  situation{subject::pod, "pod-awaits-room", "less important pods leave a node for it", "",
            pod_awaits_room},
  situation{subject::pod, "pod-without-nodes", "there are no nodes", "", pod_without_nodes},
  situation{subject::pod, "pod-fits-nowhere", "the scheduler's plugins object to every node", "",
            pod_fits_nowhere},
  situation{subject::pod, "pod-as-scheduler-says",
            "nodes or pods may not be read: only its condition tells", "", pod_as_scheduler_says},
  situation{subject::pod, "pod-fits-now", "a node would do now", "it does not wait for a node",
            pod_fits_now},
  // -- pods that do not run yet
  situation{subject::pod, "pod-node-missing", "it is bound to a node that does not exist",
            "its node exists", pod_node_missing},
  situation{subject::pod, "pod-node-silent", "its node is not ready", "its node is ready",
            pod_node_silent},
  situation{subject::pod, "pod-image", "an image cannot be had", "its images could be had",
            pod_image},
  situation{subject::pod, "pod-config", "a container's environment refers to what is not there", "",
            pod_config},
  situation{subject::pod, "pod-command", "the runtime refuses to start a container", "",
            pod_command},
  situation{subject::pod, "pod-hook", "a postStart hook fails", "", pod_hook},
  situation{subject::pod, "pod-out-of-memory", "a container is killed at its memory limit",
            "no container ran out of memory", pod_out_of_memory},
  situation{subject::pod, "pod-killed-by-probe", "a container fails its liveness or startup probe",
            "no liveness probe failed", pod_killed_by_probe},
  situation{subject::pod, "pod-crashes", "a container ends again and again",
            "no container ends again and again", pod_crashes},
  situation{subject::pod, "pod-volume", "a volume cannot be made", "", pod_volume},
  situation{subject::pod, "pod-sandbox", "the runtime or the pod network cannot make its sandbox",
            "", pod_sandbox},
  situation{subject::pod, "pod-init-runs", "an init container still runs", "no init container runs",
            pod_init_runs},
  situation{subject::pod, "pod-pulls", "an image is being pulled", "", pod_pulls},
  situation{subject::pod, "pod-starts", "it was given to its node a moment ago", "", pod_starts},
  // -- pods that run
  situation{subject::pod, "pod-startup-probe", "its startup probe has not passed yet", "",
            pod_startup_probe},
  situation{subject::pod, "pod-unready", "its readiness probe fails", "no readiness probe fails",
            pod_unready},
  situation{subject::pod, "pod-gate-open", "a readiness gate's condition is not True", "",
            pod_gate_open},
  situation{subject::pod, "pod-resizes", "its new CPU or memory is not in force", "", pod_resizes},
  situation{subject::pod, "pod-restarted", "it is ready, and containers were restarted before", "",
            pod_restarted, state},
  situation{subject::pod, "pod-ready", "it is ready: why it is on this node", "", pod_ready, state},

  situation{subject::workload, "workload-held", "it is deleted, and a finalizer keeps it",
            "it is not being deleted", object_held},
  situation{subject::workload, "workload-unseen", "its controller has not acted on the last change",
            "its controller has seen the last change", workload_unseen},
  situation{subject::workload, "workload-paused", "it is paused", "it is not paused",
            workload_paused},
  situation{subject::workload, "workload-quota", "a quota refuses more pods",
            "no quota refuses its pods", workload_quota},
  situation{subject::workload, "workload-security", "Pod Security refuses its pods", "",
            workload_security},
  situation{subject::workload, "workload-account", "its ServiceAccount does not exist", "",
            workload_account},
  situation{subject::workload, "workload-cannot-create", "the API refuses its pods", "",
            workload_cannot_create},
  situation{subject::workload, "workload-awaits-rules",
            "its rollout waits until the nodes' service rules have the new pods", "",
            workload_awaits_rules},
  situation{subject::workload, "workload-pods", "pods of it have troubles: which, and why",
            "none of its pods has troubles", workload_pods},
  situation{subject::workload, "workload-settles", "pods are ready and not yet available", "",
            workload_settles},
  situation{subject::workload, "workload-replaced", "a newer revision has its pods", "",
            workload_replaced, state},
  situation{subject::workload, "workload-empty", "no pods are asked for", "", workload_empty,
            state},
  situation{subject::workload, "workload-held-back", "OnDelete or a partition keeps old pods", "",
            workload_held_back, state},
  situation{subject::workload, "workload-moves", "a rollout is under way", "", workload_moves,
            state},
  situation{subject::workload, "workload-fine", "all pods are available", "", workload_fine, state},

  situation{subject::job, "job-held", "it is deleted, and a finalizer keeps it", "", object_held},
  situation{subject::job, "job-failed", "it has failed: why its pods did", "", job_failed},
  situation{subject::job, "job-suspended", "it is suspended", "", batch_suspended},
  situation{subject::job, "job-cannot-create", "the API refuses its pods", "", job_cannot_create},
  situation{subject::job, "job-pods", "pods of it have troubles: which, and why", "", job_pods},
  situation{subject::job, "job-state", "it runs or is complete", "", job_state, state},
  situation{subject::cron_job, "cron-held", "it is deleted, and a finalizer keeps it", "",
            object_held},
  situation{subject::cron_job, "cron-suspended", "it is suspended", "", batch_suspended},
  situation{subject::cron_job, "cron-never", "its schedule has no time", "", cron_never},
  situation{subject::cron_job, "cron-overdue", "a time has passed without a Job", "", cron_overdue},
  situation{subject::cron_job, "cron-waits", "its time has not come", "", cron_waits, state},

  situation{subject::service, "service-held", "it is deleted, and a finalizer keeps it",
            "it is not being deleted", object_held},
  situation{subject::service, "service-external", "it is only a name", "", service_external},
  situation{subject::service, "service-by-hand", "it has no selector, and nobody made endpoints",
            "", service_by_hand},
  situation{subject::service, "service-selects-nothing", "no pod has the labels of its selector",
            "pods have the labels of its selector", service_selects_nothing},
  situation{subject::service, "service-port-name", "no pod has a port of the name", "",
            service_port_name},
  situation{subject::service, "service-pods-unready", "none of its pods is ready: why", "",
            service_pods_unready},
  situation{subject::service, "service-late", "its pods are ready, and its endpoints are not made",
            "", service_late},
  situation{subject::service, "service-port-closed",
            "its pods say that they listen on another port", "", service_port_closed},
  situation{subject::service, "service-awaits-address", "a load balancer without an address", "",
            service_awaits_address},
  situation{subject::service, "service-serves", "it has endpoints", "", service_serves, state},

  situation{subject::name_space, "namespace-finalizers", "objects in it have finalizers", "",
            namespace_finalizers},
  situation{subject::name_space, "namespace-failure", "its content cannot be deleted", "",
            namespace_failure},
  situation{subject::name_space, "namespace-empties", "its content is being deleted", "",
            namespace_empties},
  situation{subject::name_space, "namespace-held", "a finalizer of its own keeps it", "",
            namespace_held},
  situation{subject::name_space, "namespace-closing", "it was deleted a moment ago", "",
            namespace_closing},
  situation{subject::name_space, "namespace-active", "it is not being deleted", "",
            namespace_active, state},

  situation{subject::claim, "claim-in-use", "it is deleted, and a pod uses it", "", claim_in_use},
  situation{subject::claim, "claim-held", "it is deleted, and a finalizer keeps it", "",
            object_held},
  situation{subject::claim, "claim-lost", "its volume is gone", "", claim_lost},
  situation{subject::claim, "claim-class", "its storage class does not exist", "", claim_class},
  situation{subject::claim, "claim-waits-for-pod", "its class waits for the first pod", "",
            claim_waits_for_pod},
  situation{subject::claim, "claim-unbound", "nobody makes or binds a volume", "", claim_unbound},
  situation{subject::claim, "claim-outgrown", "its node says that it is full or over its size", "",
            claim_outgrown},
  situation{subject::claim, "claim-bound", "it has its volume", "", claim_bound, state},
  situation{subject::volume, "volume-in-use", "it is deleted, and a claim has it", "",
            volume_in_use},
  situation{subject::volume, "volume-released", "its claim is gone", "", volume_released},
  situation{subject::volume, "volume-state", "whose it is", "", volume_state, state},

  situation{subject::node, "node-held", "it is deleted, and a finalizer keeps it", "", object_held},
  situation{subject::node, "node-never-spoke", "its kubelet has never reported", "",
            node_never_spoke},
  situation{subject::node, "node-silent", "its kubelet does not report any more", "", node_silent},
  situation{subject::node, "node-unfit", "its machine cannot serve pods", "", node_unfit},
  situation{subject::node, "node-not-ready", "its runtime or network is down", "", node_not_ready},
  situation{subject::node, "node-pressure", "it is short of memory, disk space or process ids", "",
            node_pressure},
  situation{subject::node, "node-problem", "a check of its machine has found something", "",
            node_has_problem},
  situation{subject::node, "node-cordoned", "it is cordoned", "", node_cordoned},
  situation{subject::node, "node-tainted", "it has taints", "", node_tainted},
  situation{subject::node, "node-ready", "it is ready", "", node_ready, state},

  situation{subject::any, "object-held", "it is deleted, and a finalizer keeps it",
            "no finalizer keeps it: it is not being deleted", object_held},
  situation{subject::any, "object-idle", "its kind has no effect here",
            "objects of its kind have an effect here", object_idle},
  situation{subject::any, "budget-blocks", "a PodDisruptionBudget allows no eviction", "",
            budget_blocks},
  situation{subject::any, "quota-full", "a ResourceQuota is used up", "", quota_full},
  situation{subject::any, "object-condition", "a condition says that it is not ready",
            "no condition says that something is wrong", object_condition},
  situation{subject::any, "object-warned", "an event warns of it", "no event warns of it",
            object_warned},
};

} // namespace

std::span<const situation> situations() { return rows; }

subject subject_of_kind(const kind& k) {
  if (k.group.empty()) {
    if (k.plural == "pods")
      return subject::pod;
    if (k.plural == "services")
      return subject::service;
    if (k.plural == "namespaces")
      return subject::name_space;
    if (k.plural == "persistentvolumeclaims")
      return subject::claim;
    if (k.plural == "persistentvolumes")
      return subject::volume;
    if (k.plural == "nodes")
      return subject::node;
    if (k.plural == "replicationcontrollers")
      return subject::workload;
  }
  if (k.group == "batch")
    return k.plural == "jobs" ? subject::job : subject::cron_job;
  return k.group == "apps" && k.plural != "controllerrevisions" ? subject::workload : subject::any;
}

std::optional<told_finding> first_cause(const facts& f, subject of, const json& object) {
  for (const auto& row : rows)
    if (row.is_of(of) && row.weight == weight::cause)
      if (auto found = row.tell(f, object))
        return told_finding{&row, std::move(*found)};
  return std::nullopt;
}

} // namespace troupe::why

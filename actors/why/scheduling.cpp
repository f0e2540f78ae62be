// Pods that have no node yet.
#include "actors/why/placement.hpp"
#include "actors/why/pods.hpp"
#include "actors/why/situations.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

constexpr std::string_view our_scheduler = "default-scheduler";

bool waits_for_node(const json& pod) {
  auto phase = text(pod, {"status", "phase"});
  return text(pod, {"spec", "nodeName"}).empty() && (phase.empty() || phase == "Pending")
         && !is_deleted(pod);
}

/// What the scheduler itself said last.
void add_last_word(const facts& f, const json& pod, finding& out) {
  const auto* c = condition(pod, "PodScheduled");
  bool waits = c != nullptr && text(*c, {"status"}) != "True";
  if (waits)
    out.evidence.push_back(said(f, *c));
  const auto* e = event_of(f, pod, {"FailedScheduling", "Preempted"});
  if (e != nullptr && !(waits && text(*e, {"message"}) == text(*c, {"message"})))
    out.evidence.push_back(told(f, *e));
}

std::string brief_of(const placement& p) {
  std::string out;
  for (std::size_t i = 0; i < p.objections.size() && i < 3; ++i) {
    const auto& o = p.objections[i];
    out += (i == 0 ? "" : ", ") + o.brief;
    if (o.nodes.size() < p.nodes)
      out += " on " + listed(o.nodes, 2);
  }
  return out;
}

bool is_ours(const json& pod) {
  auto scheduler = text(pod, {"spec", "schedulerName"});
  return scheduler.empty() || scheduler == our_scheduler;
}

bool is_gated(const json& pod) { return !list(pod, {"spec", "schedulingGates"}).empty(); }

/// For pods that our scheduler looks at.
std::optional<placement> chances_of(const facts& f, const json& pod) {
  if (!waits_for_node(pod) || is_gated(pod) || !is_ours(pod))
    return std::nullopt;
  return place(f, pod);
}

} // namespace

std::optional<finding> pod_gated(const facts&, const json& pod) {
  if (!waits_for_node(pod) || !is_gated(pod))
    return std::nullopt;
  std::vector<std::string> gates;
  for (const auto& g : list(pod, {"spec", "schedulingGates"}))
    gates.push_back(text(g, {"name"}));
  return finding{.says = "is not looked at by the scheduler: the scheduling gate " + listed(gates)
                         + " is closed",
                 .evidence = {"spec.schedulingGates: " + listed(gates, 10)},
                 .change = {"whoever set the gate takes it out of spec.schedulingGates"}};
}

std::optional<finding> pod_foreign_scheduler(const facts&, const json& pod) {
  if (!waits_for_node(pod) || is_ours(pod))
    return std::nullopt;
  auto name = text(pod, {"spec", "schedulerName"});
  return finding{
    .says = "waits for the scheduler \"" + name + "\", which has not given it a node",
    .evidence = {"spec.schedulerName: " + name + "; the cluster's own is "
                 + std::string{our_scheduler}},
    .change = {"start a scheduler of that name, or make the pod anew without schedulerName"}};
}

std::optional<finding> pod_awaits_claim(const facts& f, const json& pod) {
  if (list(pod, {"spec", "volumes"}).empty())
    return std::nullopt;
  auto chances = chances_of(f, pod);
  if (!chances || chances->refused.empty())
    return std::nullopt;
  finding out{.says = "waits for its volume: " + chances->refused, .evidence = {}, .change = {}};
  for (const auto& v : list(pod, {"spec", "volumes"})) {
    auto claim = text(v, {"persistentVolumeClaim", "claimName"});
    if (claim.empty())
      continue;
    const auto* there = find(f, "persistentvolumeclaims", namespace_of(pod), claim);
    out.evidence.push_back("volume " + text(v, {"name"}) + " is claim " + claim + ": "
                           + (there == nullptr ? "not there" : text(*there, {"status", "phase"})));
    out.change.push_back(there == nullptr ? "create the PersistentVolumeClaim " + claim
                                              + " in namespace " + namespace_of(pod)
                                          : "troupe why pvc/" + claim + " -n " + namespace_of(pod));
  }
  add_last_word(f, pod, out);
  return out;
}

std::optional<finding> pod_awaits_room(const facts& f, const json& pod) {
  auto node = text(pod, {"status", "nominatedNodeName"});
  if (!waits_for_node(pod) || node.empty())
    return std::nullopt;
  std::vector<std::string> leaving;
  for (const auto* other : all(f, "pods", ""))
    if (text(*other, {"spec", "nodeName"}) == node && is_deleted(*other))
      leaving.push_back(namespace_of(*other) + "/" + name_of(*other));
  if (leaving.empty())
    return std::nullopt;
  finding out{.says = "waits until less important pods have left " + node + ": " + listed(leaving),
              .evidence = {"status.nominatedNodeName: " + node},
              .change = {"nothing: it gets its node as soon as they have ended"}};
  add_last_word(f, pod, out);
  return out;
}

std::optional<finding> pod_without_nodes(const facts& f, const json& pod) {
  if (!waits_for_node(pod) || !can_place(f, pod) || !all(f, "nodes", "").empty())
    return std::nullopt;
  return finding{.says = "waits for a node: the cluster has none",
                 .evidence = {"the list of nodes is empty"},
                 .change = {"let a machine join: troupe token create --print-join-command"}};
}

std::optional<finding> pod_fits_nowhere(const facts& f, const json& pod) {
  auto chances = chances_of(f, pod);
  if (!chances || chances->nodes == 0 || !chances->refused.empty() || !chances->fits.empty())
    return std::nullopt;
  finding out{.says =
                "waits for a node: "
                + (chances->nodes == 1 ? std::string{"the only one will not do"}
                                       : "none of " + std::to_string(chances->nodes) + " will do")
                + " (" + brief_of(*chances) + ")",
              .evidence = {},
              .change = {}};
  for (const auto& o : chances->objections) {
    out.evidence.push_back((o.nodes.size() == 1
                              ? o.nodes.front()
                              : counted(o.nodes.size(), "node") + " (" + listed(o.nodes) + ")")
                           + ": " + o.full);
    if (!o.change.empty()
        && std::find(out.change.begin(), out.change.end(), o.change) == out.change.end())
      out.change.push_back(o.change);
  }
  constexpr int most_nodes = 3;
  int shown = 0;
  for (const auto* node : all(f, "nodes", ""))
    if (!is_ready_node(*node) && holds(*node, "MachineProblem") && shown++ < most_nodes)
      add_machine_problems(*node, out);
  add_last_word(f, pod, out);
  return out;
}

std::optional<finding> pod_as_scheduler_says(const facts& f, const json& pod) {
  const auto* c = condition(pod, "PodScheduled");
  if (!waits_for_node(pod) || !is_ours(pod) || c == nullptr || text(*c, {"status"}) == "True"
      || can_place(f, pod))
    return std::nullopt;
  finding out{
    .says = "waits for a node, as the scheduler says: " + text(*c, {"message"}),
    .evidence = {},
    .change = {"ask somebody who may read nodes and all pods: he gets the reasons node by node"}};
  add_last_word(f, pod, out);
  return out;
}

std::optional<finding> pod_fits_now(const facts& f, const json& pod) {
  auto chances = chances_of(f, pod);
  if (!chances || chances->fits.empty())
    return std::nullopt;
  auto made = time(pod, {"metadata", "creationTimestamp"});
  bool late = made && f.now - *made > 1min;
  finding out{.says = "has no node yet, but " + listed(chances->fits) + " would do now: "
                      + (late ? "the scheduler has not tried again, or does not run"
                              : "the scheduler is about to place it"),
              .evidence = {"created " + ago(f, made)},
              .change = {late
                           ? "see with `troupe status` that a master leads: it runs the scheduler"
                           : "nothing: look again in a moment"}};
  add_last_word(f, pod, out);
  return out;
}

} // namespace troupe::why

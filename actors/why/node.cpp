// Nodes: why one is not ready, or takes no pods.
#include "actors/checkup/reports.hpp"
#include "actors/why/pods.hpp"
#include "actors/why/situations.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

std::string ready_status(const json& node) {
  const auto* c = condition(node, "Ready");
  return c == nullptr ? std::string{} : text(*c, {"status"});
}

void add_lease(const facts& f, const json& node, finding& out) {
  if (const auto* lease = find(f, "leases", "kube-node-lease", name_of(node)))
    out.evidence.push_back("its kubelet renewed its lease last "
                           + ago(f, time(*lease, {"spec", "renewTime"})));
}

void add_pods(const facts& f, const json& node, finding& out) {
  std::size_t there = 0;
  for (const auto* pod : all(f, "pods", ""))
    there += text(*pod, {"spec", "nodeName"}) == name_of(node) ? 1 : 0;
  if (there > 0)
    out.evidence.push_back(counted(there, "pod")
                           + " on it; those of controllers are replaced elsewhere when "
                             "their toleration of unreachable nodes ends");
}

bool follows_from_conditions(const std::string& taint) {
  return taint.starts_with("node.kubernetes.io/");
}

checkup::findings problems_on(const json& node) {
  auto out = checkup::findings_in(node, checkup::machine_condition);
  for (auto& one : checkup::findings_in(node, checkup::master_condition)) {
    one.found = "its master: " + one.found;
    out.push_back(std::move(one));
  }
  return out;
}

} // namespace

void add_machine_problems(const json& node, finding& out) {
  for (const auto& one : problems_on(node)) {
    out.evidence.push_back("node " + name_of(node) + ": " + one.reason + ": " + one.found);
    if (!one.fix.empty())
      out.change.push_back("on " + name_of(node) + ": " + one.fix);
  }
}

std::optional<finding> node_unfit(const facts&, const json& o) {
  const auto all = problems_on(o);
  if (all.empty() || all.front().is != checkup::severity::unfit)
    return std::nullopt;
  finding out{.says = "is not ready: " + all.front().found, .evidence = {}, .change = {}};
  add_machine_problems(o, out);
  return out;
}

std::optional<finding> node_has_problem(const facts&, const json& o) {
  const auto all = problems_on(o);
  if (all.empty())
    return std::nullopt;
  finding out{.says = "has a problem: " + all.front().found, .evidence = {}, .change = {}};
  add_machine_problems(o, out);
  return out;
}

std::optional<finding> node_never_spoke(const facts& f, const json& o) {
  const auto* c = condition(o, "Ready");
  if (c != nullptr && text(*c, {"reason"}) != "NodeStatusNeverUpdated")
    return std::nullopt;
  finding out{.says = "is not ready: its kubelet has never said anything",
              .evidence = {"created " + ago(f, time(o, {"metadata", "creationTimestamp"}))},
              .change = {"start the node's process: troupe node",
                         "if the machine does not exist: kubectl delete node " + name_of(o)}};
  if (c != nullptr)
    out.evidence.push_back(said(f, *c));
  return out;
}

std::optional<finding> node_silent(const facts& f, const json& o) {
  if (ready_status(o) != "Unknown")
    return std::nullopt;
  const auto* c = condition(o, "Ready");
  auto heard = time(*c, {"lastHeartbeatTime"}); // minutes old on a healthy node
  if (const auto* lease = find(f, "leases", "kube-node-lease", name_of(o)))
    heard = std::max(heard, time(*lease, {"spec", "renewTime"}));
  finding out{
    .says = "is not ready: its kubelet has been silent for " + span(f, heard)
            + ": the machine, its network or the process is down",
    .evidence = {said(f, *c)},
    .change = {"see whether the machine runs and reaches the masters; start `troupe node` there",
               "if it is surely off for good: kubectl delete node " + name_of(o)}};
  add_lease(f, o, out);
  add_pods(f, o, out);
  return out;
}

std::optional<finding> node_not_ready(const facts& f, const json& o) {
  if (ready_status(o) != "False")
    return std::nullopt;
  const auto* c = condition(o, "Ready");
  auto message = text(*c, {"message"});
  finding out{
    .says = "is not ready: " + cut(message, 200), .evidence = {said(f, *c)}, .change = {}};
  out.change.push_back(message.find("network") != std::string::npos
                         ? "see the pod network's configuration (CNI) on the node"
                         : "see containerd on the node: its log is in the node's data directory");
  if (message.starts_with("node is shutting down"))
    out.change = {"wait until the machine is back, or switch it on again"};
  if (const auto* e = event_of(f, o, {"NodeNotReady"}))
    out.evidence.push_back(told(f, *e));
  add_machine_problems(o, out);
  return out;
}

std::optional<finding> node_pressure(const facts& f, const json& o) {
  struct row {
    const char* type;
    const char* what;
    const char* change;
  };
  for (auto [type, what, change] :
       {row{"MemoryPressure", "memory",
            "end or limit what uses it; pods above their requests are evicted first"},
        row{"DiskPressure", "disk space",
            "free space where the data directory is: images, logs, emptyDir volumes"},
        row{"PIDPressure", "process ids", "end what starts so many processes"}})
    if (holds(o, type))
      return finding{.says = "is short of " + std::string{what} + " and takes no new pods",
                     .evidence = {said(f, *condition(o, type))},
                     .change = {change}};
  return std::nullopt;
}

std::optional<finding> node_cordoned(const facts&, const json& o) {
  if (!flag(o, {"spec", "unschedulable"}))
    return std::nullopt;
  return finding{.says = "is cordoned: it takes no new pods, and those that run stay",
                 .evidence = {"spec.unschedulable: true"},
                 .change = {"kubectl uncordon " + name_of(o)}};
}

std::optional<finding> node_tainted(const facts&, const json& o) {
  std::vector<std::string> taints;
  for (const auto& t : list(o, {"spec", "taints"}))
    if (auto key = text(t, {"key"});
        !follows_from_conditions(key) && text(t, {"effect"}) != "PreferNoSchedule")
      taints.push_back(key + (text(t, {"value"}).empty() ? "" : "=" + text(t, {"value"})) + ":"
                       + text(t, {"effect"}));
  if (taints.empty())
    return std::nullopt;
  return finding{.says = "takes only pods that tolerate " + listed(taints),
                 .evidence = {"spec.taints: " + listed(taints, 10)},
                 .change = {"kubectl taint node " + name_of(o) + " "
                              + taints.front().substr(0, taints.front().find_first_of("=:")) + "-",
                            "or let the pods tolerate it (spec.tolerations)"}};
}

std::optional<finding> node_ready(const facts& f, const json& o) {
  if (ready_status(o) != "True")
    return std::nullopt;
  finding out{
    .says = "is ready and takes pods", .evidence = {said(f, *condition(o, "Ready"))}, .change = {}};
  add_lease(f, o, out);
  return out;
}

} // namespace troupe::why

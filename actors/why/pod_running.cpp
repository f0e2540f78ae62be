// Pods whose containers have run: why they were started again, and why they are not ready.
#include "actors/why/placement.hpp"
#include "actors/why/pods.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

/// Ended, and about to be started again.
bool comes_back(const container_view& c) {
  return !c.running() && !c.last_end().is_null()
         && (c.restarts() > 0 || c.waiting() == "CrashLoopBackOff")
         && !(c.init && number(c.last_end(), {"exitCode"}) == 0);
}

void add_back_off(const container_view& c, finding& out) {
  if (c.waiting() == "CrashLoopBackOff")
    out.evidence.push_back("it is started again after a pause"
                           + (c.waits_because().empty() ? "" : ": " + cut(c.waits_because())));
}

std::string again(const container_view& c) {
  return c.restarts() == 0
           ? std::string{}
           : ", was started again " + counted(static_cast<std::size_t>(c.restarts()), "time");
}

const json* killed_by_probe(const facts& f, const json& pod, const container_view& c) {
  for (const auto* e : events_of(f, pod))
    if (text(*e, {"reason"}) == "Killing"
        && text(*e, {"message"}).starts_with("Container " + c.name + " failed "))
      return e;
  return nullptr;
}

std::string probe_text(const json& probe) {
  auto port = text(probe, {"httpGet", "port"});
  if (!port.empty())
    return "GET "
           + (text(probe, {"httpGet", "path"}).empty() ? "/" : text(probe, {"httpGet", "path"}))
           + " on port " + port;
  if (auto tcp = text(probe, {"tcpSocket", "port"}); !tcp.empty())
    return "a connection to port " + tcp;
  if (auto grpc = text(probe, {"grpc", "port"}); !grpc.empty())
    return "gRPC health on port " + grpc;
  std::string command;
  for (const auto& word : list(probe, {"exec", "command"}))
    command += (command.empty() ? "" : " ") + (word.is_string() ? word.get<std::string>() : "");
  return "the command " + cut(command, 80);
}

} // namespace

void add_place(const facts& f, const json& pod, finding& out) {
  auto node = text(pod, {"spec", "nodeName"});
  if (const auto* e = event_of(f, pod, {"Scheduled"}))
    out.evidence.push_back(told(f, *e));
  auto now = place(f, pod);
  if (!now)
    return;
  for (const auto& o : now->objections)
    out.evidence.push_back("it could not be on " + listed(o.nodes) + ": " + o.full);
  std::erase(now->fits, node);
  if (!now->fits.empty())
    out.evidence.push_back(listed(now->fits) + " would do as well");
  else if (now->nodes > 1)
    out.evidence.push_back(node + " is the only node that will do");
}

std::optional<finding> pod_out_of_memory(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    if (!comes_back(c) || text(c.last_end(), {"reason"}) != "OOMKilled")
      continue;
    auto limit = text(c.spec, {"resources", "limits", "memory"});
    finding out{.says = "needs more memory than container " + c.name + " may have"
                        + (limit.empty() ? "" : " (" + limit + ")") + again(c),
                .evidence = {"container " + c.name + " ended last: " + end_text(f, c.last_end())},
                .change = {"raise resources.limits.memory of container " + c.name
                           + ", or let the program use less"}};
    add_back_off(c, out);
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_killed_by_probe(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    const auto* killed = killed_by_probe(f, pod, c);
    if (killed == nullptr || c.status.is_null() || flag(c.status, {"ready"}))
      continue;
    bool startup = text(*killed, {"message"}).find("startup") != std::string::npos;
    const auto& probe = at(c.spec, {startup ? "startupProbe" : "livenessProbe"});
    finding out{
      .says = "is restarted because container " + c.name + " fails its "
              + (startup ? "startup" : "liveness") + " probe: " + probe_text(probe),
      .evidence = {told(f, *killed)},
      .change = {"see what it does meanwhile: " + logs_command(pod, c, c.restarts() > 0),
                 "correct the probe, or give it more time (initialDelaySeconds, failureThreshold, "
                 "timeoutSeconds)"}};
    if (const auto* e = event_of(f, pod, {"Unhealthy"}))
      out.evidence.push_back(told(f, *e));
    add_back_off(c, out);
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_hook(const facts& f, const json& pod) {
  const auto* e = event_of(f, pod, {"FailedPostStartHook"});
  if (!lives_on_node(pod) || e == nullptr || holds(pod, "Ready"))
    return std::nullopt;
  return finding{.says = "is restarted because its postStart hook fails",
                 .evidence = {told(f, *e)},
                 .change = {"correct lifecycle.postStart of the container"}};
}

std::optional<finding> pod_crashes(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    if (!comes_back(c))
      continue;
    auto code = number(c.last_end(), {"exitCode"});
    auto meaning = meaning_of_exit(code);
    finding out{.says = code == 0 ? "is restarted because container " + c.name
                                      + " ends by itself, with exit code 0" + again(c)
                                  : "is restarted because " + std::string{c.init ? "init " : ""}
                                      + "container " + c.name + " fails with exit code "
                                      + std::to_string(code)
                                      + (meaning.empty() ? "" : ": " + meaning) + again(c),
                .evidence = {"container " + c.name + " ended last: " + end_text(f, c.last_end())},
                .change = {"see what it said: " + logs_command(pod, c, !c.running())}};
    add_back_off(c, out);
    if (code == 0)
      out.change = {"let the command run on, or set restartPolicy: OnFailure or Never"};
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_startup_probe(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod))
    if (c.running() && !flag(c.status, {"started"}) && !at(c.spec, {"startupProbe"}).is_null()) {
      finding out{.says = "is not ready: container " + c.name
                          + " has not passed its startup probe yet: "
                          + probe_text(at(c.spec, {"startupProbe"})),
                  .evidence = {"container " + c.name + " runs for "
                               + span(f, time(c.status, {"state", "running", "startedAt"}))},
                  .change = {"see how far it is: " + logs_command(pod, c, false)}};
      if (const auto* e = event_of(f, pod, {"Unhealthy"}))
        out.evidence.push_back(told(f, *e));
      return out;
    }
  return std::nullopt;
}

std::optional<finding> pod_unready(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod))
    if (c.running() && !c.init && !flag(c.status, {"ready"})
        && !at(c.spec, {"readinessProbe"}).is_null()) {
      finding out{
        .says = "runs and is not ready: container " + c.name
                + " fails its readiness probe: " + probe_text(at(c.spec, {"readinessProbe"})),
        .evidence = {},
        .change = {"see what it does: " + logs_command(pod, c, false),
                   "correct the probe if it asks for the wrong thing; Services leave the pod out "
                   "until it passes"}};
      if (const auto* e = event_of(f, pod, {"Unhealthy"}))
        out.evidence.push_back(told(f, *e));
      if (const auto* ready = condition(pod, "Ready"))
        out.evidence.push_back(said(f, *ready));
      return out;
    }
  return std::nullopt;
}

std::optional<finding> pod_gate_open(const facts& f, const json& pod) {
  const auto* ready = condition(pod, "Ready");
  if (!lives_on_node(pod) || !holds(pod, "ContainersReady") || ready == nullptr
      || text(*ready, {"reason"}) != "ReadinessGatesNotReady")
    return std::nullopt;
  std::vector<std::string> closed;
  for (const auto& g : list(pod, {"spec", "readinessGates"})) {
    f.limit.keep();
    if (auto type = text(g, {"conditionType"}); !holds(pod, type))
      closed.push_back(type);
  }
  return finding{
    .says = "is not ready: its containers are, but nobody has set the condition " + listed(closed),
    .evidence = {said(f, *ready)},
    .change = {"whoever serves the readiness gate sets the condition to True in the pod's status"}};
}

std::optional<finding> pod_resizes(const facts& f, const json& pod) {
  const auto* pending = condition(pod, "PodResizePending");
  const auto* state = pending != nullptr ? pending : condition(pod, "PodResizeInProgress");
  if (!lives_on_node(pod) || state == nullptr)
    return std::nullopt;
  auto why = text(*state, {"reason"});
  auto node = text(pod, {"spec", "nodeName"});
  finding out{.says = "runs with its old size: ", .evidence = {said(f, *state)}, .change = {}};
  out.says += why == "Deferred"     ? "the new one waits for room on " + node
              : why == "Infeasible" ? "the new one is more than " + node + " has"
              : why == "Error"      ? "the new one cannot be set yet"
                                    : "the new one is being set";
  if (!why.empty())
    out.change = {"ask for another size: kubectl edit pod " + name_of(pod) + " -n "
                    + namespace_of(pod) + " --subresource resize",
                  "replace the pod: a new one starts with its size, where there is room"};
  return out;
}

std::optional<finding> pod_restarted(const facts& f, const json& pod) {
  if (!lives_on_node(pod) || !holds(pod, "Ready"))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    const auto& end = c.last_end();
    if (c.restarts() == 0 || end.is_null())
      continue;
    auto meaning = meaning_of_exit(number(end, {"exitCode"}));
    const auto* killed = killed_by_probe(f, pod, c);
    auto why = text(end, {"reason"}) == "OOMKilled"
                 ? std::string{"it needed more memory than it may have"}
               : killed != nullptr ? std::string{"it failed a probe"}
               : !meaning.empty()  ? meaning
                                   : "it ended with exit code " + text(end, {"exitCode"});
    finding out{.says = "runs and is ready; container " + c.name + " was restarted "
                        + counted(static_cast<std::size_t>(c.restarts()), "time")
                        + ", last because " + why,
                .evidence = {"container " + c.name + " ended last: " + end_text(f, end)},
                .change = {"see what it said before: " + logs_command(pod, c, true)}};
    if (killed != nullptr)
      out.evidence.push_back(told(f, *killed));
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_ready(const facts& f, const json& pod) {
  if (!lives_on_node(pod) || !holds(pod, "Ready"))
    return std::nullopt;
  finding out{.says = "runs on " + text(pod, {"spec", "nodeName"}) + " and is ready",
              .evidence = {},
              .change = {}};
  out.evidence.push_back("ready for "
                         + span(f, time(*condition(pod, "Ready"), {"lastTransitionTime"})));
  add_place(f, pod, out);
  return out;
}

} // namespace troupe::why

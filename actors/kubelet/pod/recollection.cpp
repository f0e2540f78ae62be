#include "actors/kubelet/pod/recollection.hpp"

#include "config/api/quantity.hpp"
#include "config/codec/json.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet {

namespace {

std::optional<waiting> disruption_in(const nlohmann::json& status) {
  for (const auto& one : status.value("conditions", nlohmann::json()))
    if (one.value("type", "") == "DisruptionTarget" && one.value("status", "") == "True"
        && one.value("reason", "") == "TerminationByKubelet")
      return waiting{status.value("reason", "Terminated"), one.value("message", "")};
  return std::nullopt;
}

/// Of a container's `state`; nothing: it waits.
std::optional<told_run> run_in(const nlohmann::json& state, instant now) {
  auto how = state.find(state.contains("running") ? "running" : "terminated");
  if (how == state.end())
    return std::nullopt;
  auto time = [&](const char* key) {
    auto at = how->find(key);
    return at != how->end() && at->is_string()
             ? api::parse_time(at->get<std::string>()).value_or(now)
             : now;
  };
  told_run out{.started = time("startedAt"), .finished = time("finishedAt")};
  out.exit_code = how->value("exitCode", out.exit_code);
  out.reason = how->value("reason", out.reason);
  return out;
}

} // namespace

recollection recollect(std::string_view status, instant now) {
  auto tree = codec::read_json(status);
  if (!tree || !tree->is_object())
    return {};
  recollection out{.disruption = disruption_in(*tree), .runs = {}};
  for (const auto* list :
       {"initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"})
    for (const auto& one : (*tree)[list])
      if (auto run = run_in(one.value("state", nlohmann::json::object()), now)) {
        auto id = one.value("containerID", ""); // RUNTIME://ID
        id.erase(0, id.rfind('/') + 1);
        out.runs[id] = std::move(*run);
        if (one.value("started", nlohmann::json()) == true)
          out.started.push_back(id);
        if (one.value("ready", nlohmann::json()) == true && one.at("state").contains("running"))
          out.ready.push_back(id);
      }
  return out;
}

void restore_runs(runtime::pod_state& seen, const recollection& told) {
  for (auto& c : seen.containers)
    if (auto run = told.runs.find(c.id);
        run != told.runs.end() && c.state == runtime::container_state::created) {
      c.state = runtime::container_state::exited;
      c.started = run->second.started;
      c.finished = run->second.finished;
      c.exit_code = run->second.exit_code;
      c.reason = run->second.reason;
    }
}

} // namespace troupe::kubelet

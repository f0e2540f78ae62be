#include "actors/kubelet/pod/status.hpp"

#include "actors/kubelet/pod/addresses.hpp"
#include "config/api/quantity.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;
using runtime::container_state;
using runtime::container_status;
using runtime::pod_state;

json time_or_null(instant t) { return t == instant{} ? json(nullptr) : json(api::format_time(t)); }

std::string exit_reason(const container_status& c) {
  return !c.reason.empty() ? c.reason : c.exit_code == 0 ? "Completed" : "Error";
}

json terminated(const container_status& c, const node_place& place) {
  json out = {{"exitCode", c.exit_code},
              {"reason", exit_reason(c)},
              {"startedAt", time_or_null(c.started)},
              {"finishedAt", time_or_null(c.finished)},
              {"containerID", place.runtime + "://" + c.id}};
  if (!c.message.empty())
    out["message"] = c.message;
  return {{"terminated", std::move(out)}};
}

json waits(const waiting& why) {
  json out = {{"reason", why.reason}};
  if (!why.message.empty())
    out["message"] = why.message;
  return {{"waiting", std::move(out)}};
}

/// In powers of 2 or of 10, whichever is shorter: mostly what the spec says.
std::string shortest_text(std::int64_t units) {
  auto binary = api::quantity::of(units, api::quantity::form::binary_si).text();
  auto decimal = api::quantity::of(units).text();
  return binary.size() <= decimal.size() ? binary : decimal;
}

void put_amounts(json& out, const char* key, const amounts& all) {
  if (all.cpu_milli != 0)
    out[key]["cpu"] = api::quantity::of_milli(all.cpu_milli).text();
  if (all.memory_bytes != 0)
    out[key]["memory"] = shortest_text(all.memory_bytes);
  if (all.ephemeral_bytes != 0)
    out[key]["ephemeral-storage"] = shortest_text(all.ephemeral_bytes);
  for (const auto& [name, amount] : all.others)
    out[key][name] = shortest_text(amount);
}

/// Of a container or of the pod. `lagging`: its last status, while that is still what is in force.
void put_sizes(json& out, const amounts& requests, const amounts& limits, const json* lagging) {
  put_amounts(out, "allocatedResources", requests);
  auto& in_force = out["resources"] = json::object();
  if (lagging != nullptr && lagging->contains("resources")) {
    in_force = (*lagging)["resources"];
    return;
  }
  put_amounts(in_force, "requests", requests);
  put_amounts(in_force, "limits", limits);
}

/// The dead container before `newest` of the same name.
const container_status* previous(const pod_state& seen, const container_status& newest) {
  for (const auto& c : seen.containers)
    if (c.name == newest.name && c.id != newest.id && c.state == container_state::exited)
      return &c;
  return nullptr;
}

bool started(const container& c, const container_status& status, const memory& known) {
  if (status.state != container_state::running)
    return false;
  auto said = known.started.find(status.id);
  return said == known.started.end() ? !c.startup : said->second;
}

/// Writes one pod's status; each member one part of it.
class writer {
public:
  writer(const pod& p, const pod_state& seen, const memory& known, const plan& next,
         const node_place& place, const json& before, instant now)
      : pod_(p)
      , seen_(seen)
      , known_(known)
      , next_(next)
      , place_(place)
      , before_(before)
      , now_(now)
      , initialized_(is_initialized(p, seen, known)) {}

  json run() {
    json out = json::object();
    out["observedGeneration"] = pod_.meta.generation;
    out["phase"] = phase_ = phase_of(pod_, seen_, known_);
    out["qosClass"] = to_string(qos_of(pod_));
    out["startTime"] = time_or_null(known_.start);
    if (known_.ended) {
      out["reason"] = known_.ended->reason;
      out["message"] = known_.ended->message;
    }
    add_addresses(out);
    if (pod_.requests != amounts{} || pod_.limits != amounts{})
      put_sizes(out, pod_.requests, pod_.limits, known_.resize.due ? &before_ : nullptr);
    if (!known_.ended || !seen_.containers.empty()) {
      if (!pod_.init.empty())
        out["initContainerStatuses"] = containers(pod_.init);
      out["containerStatuses"] = containers(pod_.containers);
      if (!pod_.ephemeral.empty())
        out["ephemeralContainerStatuses"] = containers(pod_.ephemeral);
    }
    out["conditions"] = conditions();
    return out;
  }

private:
  void add_addresses(json& out) const {
    const auto of_host = host_addresses(place_.address, place_.second_address);
    if (!of_host.empty())
      out["hostIP"] = of_host.front();
    for (const auto& ip : of_host)
      out["hostIPs"].push_back({{"ip", ip}});
    std::vector<std::string> ips;
    if (const auto* sandbox = current(seen_))
      ips = pod_addresses(sandbox->ips, place_.address);
    if (pod_.host_network && !of_host.empty() && !seen_.sandboxes.empty())
      ips = of_host;
    auto over = pod_.meta.deleted || phase_ == "Succeeded" || phase_ == "Failed";
    if (ips.empty() && over && before_.is_object() && before_.contains("podIPs")) {
      out["podIP"] = before_.value("podIP", ""); // where it was still answers questions
      out["podIPs"] = before_["podIPs"];
    }
    if (ips.empty())
      return;
    out["podIP"] = ips.front();
    for (const auto& ip : ips)
      out["podIPs"].push_back({{"ip", ip}});
  }

  json containers(const std::vector<container>& list) const {
    auto out = json::array();
    for (const auto& c : list)
      out.push_back(one(c));
    std::sort(out.begin(), out.end(),
              [](const json& a, const json& b) { return a["name"] < b["name"]; });
    return out;
  }

  json one(const container& c) const {
    const auto* newest = latest(seen_, c.name);
    json out = {{"name", c.name},
                {"image", c.image},
                {"imageID", ""},
                {"restartCount", newest == nullptr ? 0U : newest->attempt},
                {"ready", is_ready_now(c, newest)},
                {"started", newest != nullptr && started(c, *newest, known_)},
                {"lastState", json::object()}};
    if (newest != nullptr) {
      out["imageID"] = newest->image_id;
      out["containerID"] = place_.runtime + "://" + newest->id;
    }
    put_sizes(out, c.requests, c.limits, known_.resize.due ? said_of(out) : nullptr);
    auto shown = state(c, newest);
    auto waits_now = shown.contains("waiting");
    out["state"] = std::move(shown);
    if (newest == nullptr)
      return out;
    if (waits_now && newest->state == container_state::exited)
      out["lastState"] = terminated(*newest, place_);
    else if (const auto* last = previous(seen_, *newest))
      out["lastState"] = terminated(*last, place_);
    return out;
  }

  /// The last status of the same run of a container; null: none.
  const json* said_of(const json& status) const {
    for (const auto* list : {"containerStatuses", "initContainerStatuses"})
      if (before_.contains(list) && status.contains("containerID"))
        for (const auto& old : before_[list])
          if (old.contains("containerID") && old["containerID"] == status["containerID"])
            return &old;
    return nullptr;
  }

  bool starts_over(const container& c) const {
    const auto* newest = latest(seen_, c.name);
    return newest != nullptr && newest->superseded && !pod_.meta.deleted
           && !is_over(pod_, seen_, known_);
  }

  json state(const container& c, const container_status* newest) const {
    if (newest != nullptr && newest->state == container_state::running)
      return {{"running", {{"startedAt", time_or_null(newest->started)}}}};
    auto held = next_.held.find(c.name);
    if (held != next_.held.end())
      return waits(held->second);
    if (starts_over(c))
      return waits({"RestartingAllContainers", {}});
    if (newest != nullptr && newest->state == container_state::exited)
      return terminated(*newest, place_);
    if (newest != nullptr && newest->state == container_state::unknown && !starts(c)) {
      auto lost = *newest;
      lost.exit_code = 137;
      lost.reason = "ContainerStatusUnknown";
      lost.message = "The container could not be located when the pod was terminated";
      return terminated(lost, place_);
    }
    auto failed = known_.failed.find(c.name);
    if (failed != known_.failed.end())
      return waits(failed->second.why);
    return waits({pod_.init.empty() ? "ContainerCreating" : "PodInitializing", {}});
  }

  /// The plan makes a new one: what runs again was never said to have ended.
  bool starts(const container& c) const {
    return std::any_of(next_.steps.begin(), next_.steps.end(), [&](const step& s) {
      const auto* start = std::get_if<start_container>(&s);
      return start != nullptr && start->name == c.name;
    });
  }

  /// Of an init container: it is done. Of all others: it runs and its probe agrees.
  bool is_ready_now(const container& c, const container_status* newest) const {
    auto init = std::any_of(pod_.init.begin(), pod_.init.end(),
                            [&](const auto& i) { return &i == &c && !is_sidecar(i); });
    if (init)
      return newest != nullptr && newest->state == container_state::exited
             && newest->exit_code == 0 && !newest->superseded;
    auto ephemeral = std::any_of(pod_.ephemeral.begin(), pod_.ephemeral.end(),
                                 [&](const auto& e) { return &e == &c; });
    return !ephemeral && is_ready(c, newest, known_);
  }

  json conditions() const {
    auto out = json::array();
    const auto* sandbox = current(seen_);
    auto over = phase_ == "Succeeded" || phase_ == "Failed";
    add(out, "PodReadyToStartContainers", !over && sandbox != nullptr && usable(*sandbox), {});
    add_initialized(out);
    auto unready = unready_names();
    waiting why;
    if (phase_ == "Succeeded")
      why = {"PodCompleted", {}};
    else if (phase_ == "Failed")
      why = {"PodFailed", {}};
    else if (!unready.empty())
      why = {"ContainersNotReady", "containers with unready status: [" + unready + "]"};
    auto ready = why.reason.empty();
    add(out, "ContainersReady", ready, why);
    auto gate = missing_gates();
    if (ready && !gate.empty())
      why = {"ReadinessGatesNotReady", gate};
    if (why.reason.empty() && known_.ended) // so that it leaves the Services before it is stopped
      why = {"PodTerminating", known_.ended->message};
    add(out, "Ready", why.reason.empty(), why);
    if (known_.ended && known_.disrupted)
      add(out, "DisruptionTarget", true, {"TerminationByKubelet", known_.ended->message});
    if (!over)
      add_passing(out);
    keep_foreign(out);
    return out;
  }

  void add_passing(json& out) const {
    const auto& resize = known_.resize;
    if (resize.pending)
      add(out, "PodResizePending", true, *resize.pending);
    if (resize.granted)
      add(out, "PodResizeInProgress", true,
          {resize.problem.empty() ? "" : "Error", resize.problem});
    auto waits_for_it = [this](const container& c) { return starts_over(c); };
    if (std::ranges::any_of(pod_.init, waits_for_it)
        || std::ranges::any_of(pod_.containers, waits_for_it))
      add(out, "AllContainersRestarting", true, {"ContainerExited", {}});
  }

  void add_initialized(json& out) const {
    std::string names;
    for (const auto& c : pod_.init) {
      const auto* status = latest(seen_, c.name);
      auto done =
        is_sidecar(c) ? status != nullptr && started(c, *status, known_) : is_ready_now(c, status);
      if (!done && !initialized_)
        names += (names.empty() ? "" : " ") + c.name;
    }
    if (phase_ == "Succeeded")
      add(out, "Initialized", true, {"PodCompleted", {}});
    else if (names.empty())
      add(out, "Initialized", true, {});
    else
      add(out, "Initialized", false,
          {"ContainersNotInitialized", "containers with incomplete status: [" + names + "]"});
  }

  std::string unready_names() const {
    std::string names;
    auto look = [&](const container& c) {
      if (!is_ready(c, latest(seen_, c.name), known_))
        names += (names.empty() ? "" : " ") + c.name;
    };
    for (const auto& c : pod_.init)
      if (is_sidecar(c))
        look(c);
    for (const auto& c : pod_.containers)
      look(c);
    return names;
  }

  std::string missing_gates() const {
    std::string out;
    constexpr std::size_t longest = 16U << 10U; // bytes; the status must fit into a request
    for (const auto& gate : pod_.readiness_gates) {
      if (out.size() > longest)
        return out + ", ...";
      const auto* found = find_before(gate);
      if (found == nullptr || found->value("status", "") != "True") {
        out += out.empty() ? "" : ", ";
        out += found == nullptr
                 ? "corresponding condition of pod readiness gate \"" + gate + "\" does not exist."
                 : "the status of pod readiness gate \"" + gate + "\" is not \"True\", but "
                     + found->value("status", "");
      }
    }
    return out;
  }

  const json* find_before(std::string_view type) const {
    if (!before_.is_object() || !before_.contains("conditions"))
      return nullptr;
    for (const auto& condition : before_["conditions"])
      if (condition.value("type", "") == type)
        return &condition;
    return nullptr;
  }

  void add(json& out, const char* type, bool holds, const waiting& why) const {
    json made = {{"type", type},
                 {"status", holds ? "True" : "False"},
                 {"lastProbeTime", nullptr},
                 {"lastTransitionTime", api::format_time(now_)},
                 {"observedGeneration", pod_.meta.generation}};
    if (!why.reason.empty())
      made["reason"] = why.reason;
    if (!why.message.empty())
      made["message"] = why.message;
    const auto* old = find_before(type);
    if (old != nullptr && old->value("status", std::string()) == made["status"].get<std::string>()
        && old->contains("lastTransitionTime"))
      made["lastTransitionTime"] = (*old)["lastTransitionTime"];
    out.push_back(std::move(made));
  }

  /// PodScheduled is the scheduler's, gates are whoever's; a status is written as a whole.
  void keep_foreign(json& out) const {
    auto scheduled = find_before("PodScheduled") != nullptr;
    if (!scheduled)
      add(out, "PodScheduled", true, {});
    if (!before_.is_object() || !before_.contains("conditions"))
      return;
    for (const auto& condition : before_["conditions"]) {
      auto ours = std::any_of(out.begin(), out.end(), [&](const json& made) {
        return made["type"].get<std::string>() == condition.value("type", std::string());
      });
      if (!ours && std::ranges::count(passing_conditions, condition.value("type", "")) == 0)
        out.push_back(condition);
    }
  }

  const pod& pod_;
  const pod_state& seen_;
  const memory& known_;
  const plan& next_;
  const node_place& place_;
  const json& before_;
  instant now_;
  bool initialized_;
  std::string_view phase_;
};

/// How many of the pod's own containers are where.
struct tally {
  std::size_t waiting = 0;
  std::size_t running = 0;
  std::size_t stopped = 0;
  std::size_t succeeded = 0;
};

tally count(const pod& p, const pod_state& seen) {
  tally out;
  for (const auto& c : p.containers) {
    const auto* status = latest(seen, c.name);
    if (status == nullptr || status->state == container_state::created) {
      ++out.waiting;
    } else if (status->state == container_state::running) {
      ++out.running;
    } else {
      ++out.stopped;
      if (status->state == container_state::exited && status->exit_code == 0 && !status->superseded)
        ++out.succeeded;
    }
  }
  return out;
}

} // namespace

bool is_ready(const container& c, const container_status* status, const memory& known) {
  if (status == nullptr || !started(c, *status, known))
    return false;
  auto said = known.ready.find(status->id);
  return said == known.ready.end() ? !c.readiness : said->second;
}

std::string_view phase_of(const pod& p, const pod_state& seen, const memory& known) {
  auto all = count(p, seen);
  // A pod is Succeeded or Failed only once nothing of it runs: until then its last steps are due.
  auto quiet = std::none_of(seen.containers.begin(), seen.containers.end(),
                            [](const auto& c) { return c.state == container_state::running; });
  auto over = is_over(p, seen, known) || (p.meta.deleted && all.waiting + all.running == 0);
  if (over && quiet) {
    if (known.ended)
      return "Failed";
    return all.stopped == p.containers.size() && all.succeeded == all.stopped ? "Succeeded"
                                                                              : "Failed";
  }
  return all.waiting > 0 ? "Pending" : "Running";
}

json status_of(const pod& p, const pod_state& seen, const memory& known, const plan& next,
               const node_place& place, const json& before, instant now) {
  return writer(p, seen, known, next, place, before, now).run();
}

} // namespace troupe::kubelet

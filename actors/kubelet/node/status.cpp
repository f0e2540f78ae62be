#include "actors/kubelet/node/status.hpp"

#include "config/api/quantity.hpp"
#include "config/base/dns_names.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

constexpr std::size_t most_images = 50; // nodeStatusMaxImages

std::string binary_text(std::int64_t bytes) {
  return api::quantity::of(bytes, api::quantity::form::binary_si).text();
}

json resource_list(const amounts& a, std::uint32_t pods) {
  auto cpu = a.cpu_milli % 1000 == 0 ? std::to_string(a.cpu_milli / 1000)
                                     : std::to_string(a.cpu_milli) + "m";
  // In the form that the API stores, or each look at the status would find it changed.
  json out{{"cpu", cpu},
           {"memory", binary_text(a.memory_bytes / 1024 * 1024)},
           {"ephemeral-storage", binary_text(a.ephemeral_bytes / 1024 * 1024)},
           {"pods", std::to_string(pods)}};
  for (const auto& [pages, bytes] : a.others)
    out[pages] = binary_text(bytes);
  return out;
}

/// Those of device plugins; and what somebody has added to the capacity is allocatable too.
void add_extended(json& status, const device_counts& devices, const json& before) {
  auto had = [&](const char* list) {
    return before.contains(list) ? before[list] : json::object();
  };
  auto capacity = had("capacity");
  auto names = had("allocatable");
  names.update(capacity);
  for (const auto& one : names.items())
    if (one.key().find('/') != std::string::npos)
      status["allocatable"][one.key()] = capacity[one.key()];
  auto text = [](std::uint64_t n) {
    return api::quantity::of(static_cast<std::int64_t>(n)).text();
  };
  for (const auto& [name, count] : devices) {
    status["capacity"][name] = text(count.all);
    status["allocatable"][name] = text(count.available);
  }
}

json handlers_of(const runtime::health& health) {
  json out;
  for (const auto& h : health.handlers)
    out.push_back(
      {{"name", h.name},
       {"features",
        {{"recursiveReadOnlyMounts", h.read_only_below}, {"userNamespaces", h.own_users}}}});
  return out;
}

struct verdict {
  const char* type;
  bool is;
  std::string reason;
  std::string message;
};

/// With what works, but not as everywhere.
std::string ready_text(const runtime::machine_facts& machine) {
  std::string out = "kubelet is posting ready status";
  if (!machine.bridges_filtered)
    out += "; br_netfilter is missing: pods that a Service leads to from this same node see the "
           "node's address, not the client's";
  return out;
}

const json* find_condition(const json& status, const std::string& type) {
  if (!status.is_object() || !status.contains("conditions"))
    return nullptr;
  for (const auto& condition : status["conditions"])
    if (condition.value("type", std::string()) == type)
      return &condition;
  return nullptr;
}

/// Why the machine's checks keep the node from being Ready; empty: they do not.
std::string unfit_text(const std::optional<machine_verdict>& checked, const json& before) {
  if (!checked || (checked->known ? !checked->unfit : says_ready(before)))
    return {};
  auto first_line = [](const std::string& text) { return text.substr(0, text.find('\n')); };
  if (checked->known)
    return first_line(checked->message);
  const auto* problem = find_condition(before, "MachineProblem");
  const auto* ready = find_condition(before, "Ready");
  if (problem != nullptr && ready != nullptr)
    if (auto was = first_line(problem->value("message", ""));
        !was.empty() && ready->value("message", "").starts_with(was))
      return was;
  return "the machine has not been checked yet";
}

std::vector<verdict> verdicts_of(const node_reading& r, const json& before) {
  std::vector<verdict> out;
  auto memory = r.pressed.memory;
  out.push_back({"MemoryPressure", memory,
                 memory ? "KubeletHasInsufficientMemory" : "KubeletHasSufficientMemory",
                 memory ? "kubelet has insufficient memory available"
                        : "kubelet has sufficient memory available"});
  auto disk = r.pressed.disk;
  out.push_back({"DiskPressure", disk, disk ? "KubeletHasDiskPressure" : "KubeletHasNoDiskPressure",
                 disk ? "kubelet has disk pressure" : "kubelet has no disk pressure"});
  out.push_back({"PIDPressure", r.pressed.pids,
                 r.pressed.pids ? "KubeletHasInsufficientPID" : "KubeletHasSufficientPID",
                 r.pressed.pids ? "kubelet has insufficient PID available"
                                : "kubelet has sufficient PID available"});
  const auto judged = r.checked && r.checked->known;
  if (judged)
    out.push_back({"MachineProblem", r.checked->wrong, r.checked->reason, r.checked->message});
  auto why = unfit_text(r.checked, before);
  if (r.shuts_down)
    why = "node is shutting down";
  else if (judged && !why.empty())
    why += r.problem.empty() ? "" : "; container runtime is down: " + r.problem;
  else if (!r.problem.empty())
    why = "container runtime is down: " + r.problem;
  else if (!r.health.runtime_ready)
    why = "container runtime not ready: " + r.health.runtime_message;
  else if (!r.health.network_ready)
    why = "container runtime network not ready: " + r.health.network_message;
  auto text = why.empty() ? ready_text(r.machine) : why;
  if (!r.network.empty())
    text += "; " + r.network;
  out.push_back(
    {"Ready", why.empty(), why.empty() ? "KubeletReady" : "KubeletNotReady", std::move(text)});
  return out;
}

json conditions_of(const std::vector<verdict>& verdicts, const json& before, instant now) {
  auto time = api::format_time(now);
  auto out = json::array();
  if (before.is_object() && before.contains("conditions"))
    for (const auto& old : before["conditions"]) {
      auto ours = std::any_of(verdicts.begin(), verdicts.end(), [&](const auto& v) {
        return old.value("type", std::string()) == v.type;
      });
      if (!ours)
        out.push_back(old);
    }
  for (const auto& v : verdicts) {
    auto turned = time;
    auto status = std::string(v.is ? "True" : "False");
    const auto* old = find_condition(before, v.type);
    if (old != nullptr && old->value("status", std::string()) == status)
      turned = old->value("lastTransitionTime", time);
    out.push_back({{"type", v.type},
                   {"status", status},
                   {"lastHeartbeatTime", time},
                   {"lastTransitionTime", turned},
                   {"reason", v.reason},
                   {"message", v.message}});
  }
  return out;
}

json images_of(std::vector<runtime::image> images) {
  std::sort(images.begin(), images.end(), [](const auto& a, const auto& b) {
    return a.size != b.size ? a.size > b.size : a.id < b.id;
  });
  auto out = json::array();
  for (const auto& image : images) {
    if (out.size() == most_images)
      break;
    auto names = json::array();
    for (const auto* list : {&image.digests, &image.tags})
      for (const auto& name : *list)
        names.push_back(name);
    if (!names.empty())
      out.push_back({{"names", std::move(names)}, {"sizeBytes", image.size}});
  }
  return out;
}

json taint_of(const std::string& text) {
  auto colon = text.rfind(':');
  auto equals = text.find('=');
  auto key = text.substr(0, std::min(equals, colon));
  json out = {{"key", key},
              {"effect", colon == std::string::npos ? "NoSchedule" : text.substr(colon + 1)}};
  if (equals != std::string::npos && equals < colon)
    out["value"] = text.substr(equals + 1, colon - equals - 1);
  return out;
}

/// Huge pages are no ordinary memory any more.
std::int64_t memory_kept(const node_settings& settings, const runtime::machine_facts& machine) {
  auto out = settings.reserved.memory_bytes;
  for (const auto& [page, bytes] : machine.huge_pages)
    out += bytes;
  return out;
}

} // namespace

amounts capacity_of(const runtime::machine_facts& machine) {
  amounts out{std::int64_t{machine.cpus} * 1000, static_cast<std::int64_t>(machine.memory_bytes),
              static_cast<std::int64_t>(machine.disk_bytes)};
  for (const auto& [page, bytes] : machine.huge_pages)
    out.others["hugepages-" + binary_text(page)] = bytes;
  return out;
}

amounts allocatable_of(const node_settings& settings, const runtime::machine_facts& machine) {
  auto out = capacity_of(machine);
  out.cpu_milli = std::max<std::int64_t>(out.cpu_milli - settings.reserved.cpu_milli, 0);
  auto left = [](std::int64_t all, std::int64_t reserved, const threshold& least) {
    auto kept = reserved + static_cast<std::int64_t>(least.of(static_cast<std::uint64_t>(all)));
    return std::max<std::int64_t>(all - kept, 0);
  };
  out.memory_bytes = left(out.memory_bytes, memory_kept(settings, machine), settings.least.memory);
  out.ephemeral_bytes =
    left(out.ephemeral_bytes, settings.reserved.ephemeral_bytes, settings.least.disk);
  return out;
}

runtime::group_to_limit limits_of_all(const node_settings& settings,
                                      const runtime::machine_facts& machine) {
  runtime::group_to_limit out{.memory_bytes = -1, .pids = -1};
  if (!settings.holds_pods)
    return out;
  // Where all is reserved no limit could be kept.
  auto rest = [](std::uint64_t all, std::int64_t kept) {
    return std::cmp_less(kept, all) ? static_cast<std::int64_t>(all) - kept : -1;
  };
  if (settings.reserved.memory_bytes > 0)
    out.memory_bytes = rest(machine.memory_bytes, memory_kept(settings, machine));
  if (settings.reserved.others.contains("pid"))
    out.pids = rest(machine.pids.all, settings.reserved.others.at("pid"));
  return out;
}

json new_node(const node_settings& settings, const runtime::machine_facts& machine) {
  json labels = {{"kubernetes.io/hostname", fitted_name(settings.name, 63)},
                 {"kubernetes.io/os", "linux"},
                 {"kubernetes.io/arch", machine.architecture},
                 {"beta.kubernetes.io/os", "linux"},
                 {"beta.kubernetes.io/arch", machine.architecture}};
  for (const auto& [key, value] : settings.labels)
    labels[key] = value;
  json spec = json::object();
  for (const auto& taint : settings.taints)
    spec["taints"].push_back(taint_of(taint));
  if (!settings.provider_id.empty())
    spec["providerID"] = settings.provider_id;
  return {{"apiVersion", "v1"},
          {"kind", "Node"},
          {"metadata", {{"name", settings.name}, {"labels", std::move(labels)}}},
          {"spec", std::move(spec)}};
}

json node_status(const node_settings& settings, const node_reading& r, const json& before,
                 instant now) {
  json info = {{"machineID", r.machine.machine_id},
               {"systemUUID", r.machine.system_uuid},
               {"bootID", r.machine.boot_id},
               {"kernelVersion", r.machine.kernel},
               {"osImage", r.machine.os_image},
               {"containerRuntimeVersion", r.runtime.name + "://" + r.runtime.version},
               {"kubeletVersion", settings.version},
               {"kubeProxyVersion", ""},
               {"operatingSystem", "linux"},
               {"architecture", r.machine.architecture}};
  auto addresses = json::array();
  for (const auto& one : {settings.address, settings.second_address})
    if (!one.empty())
      addresses.push_back({{"type", "InternalIP"}, {"address", one}});
  addresses.push_back({{"type", "Hostname"}, {"address", settings.name}});
  json out{{"capacity", resource_list(capacity_of(r.machine), settings.max_pods)},
           {"allocatable", resource_list(allocatable_of(settings, r.machine), settings.max_pods)},
           {"conditions", conditions_of(verdicts_of(r, before), before, now)},
           {"addresses", std::move(addresses)},
           {"daemonEndpoints", {{"kubeletEndpoint", {{"Port", settings.port}}}}},
           {"nodeInfo", std::move(info)},
           {"images", images_of(r.images)}};
  if (!r.health.handlers.empty())
    out["runtimeHandlers"] = handlers_of(r.health);
  add_extended(out, r.devices, before);
  return out;
}

bool says_ready(const json& status) {
  const auto* ready = find_condition(status, "Ready");
  return ready != nullptr && ready->value("status", "") == "True";
}

bool differs(const json& a, const json& b) {
  auto plain = [](json status) {
    if (status.is_object() && status.contains("conditions"))
      for (auto& condition : status["conditions"])
        condition.erase("lastHeartbeatTime");
    if (status.is_object() && status.value("images", json::array()).empty())
      status.erase("images"); // the API keeps no empty list
    return status;
  };
  auto after = a;
  after.merge_patch(b);
  return plain(a) != plain(after);
}

json new_lease(const node_settings& settings, const std::string& node_uid, duration lasts,
               instant now) {
  json metadata = {{"name", settings.name}, {"namespace", "kube-node-lease"}};
  if (!node_uid.empty())
    metadata["ownerReferences"] = json::array(
      {{{"apiVersion", "v1"}, {"kind", "Node"}, {"name", settings.name}, {"uid", node_uid}}});
  return {
    {"apiVersion", "coordination.k8s.io/v1"},
    {"kind", "Lease"},
    {"metadata", std::move(metadata)},
    {"spec",
     {{"holderIdentity", settings.name},
      {"leaseDurationSeconds", std::chrono::duration_cast<std::chrono::seconds>(lasts).count()},
      {"renewTime", api::format_micro_time(now)}}}};
}

} // namespace troupe::kubelet

// Defaults of pods and of templates.
#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/pod_running.hpp"
#include "config/api/quantity.hpp"
#include "config/api/tree.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace troupe::rules {
namespace {

/// Always for the tag latest and for neither tag nor digest, else IfNotPresent.
const char* pull_policy(std::string_view image) {
  auto digest = image.find('@');
  auto name = image.substr(0, digest);
  name.remove_prefix(name.rfind('/') + 1); // npos + 1 is 0
  auto colon = name.find(':');
  auto latest = colon == name.npos ? digest == image.npos : name.substr(colon + 1) == "latest";
  return latest ? "Always" : "IfNotPresent";
}

void default_container(json& container) {
  if (const auto* said = api::member_at(container, "imagePullPolicy");
      said == nullptr || (said->is_string() && said->get_ref<const std::string&>().empty()))
    container["imagePullPolicy"] = pull_policy(text_of(container, "image"));
}

/// What a container may not exceed it asks for. (Of pods only: a template keeps what was written.)
void request_limits(json& container) {
  const auto& resources = member(container, "resources");
  for (const auto& [name, amount] : api::members_of(member(resources, "limits")))
    if (api::member_at(member(resources, "requests"), name) == nullptr)
      container["resources"]["requests"][name] = amount;
}

bool has_source(const json& volume) { return volume.size() > (volume.contains("name") ? 1 : 0); }

/// The amounts of cpu and memory that all containers name together, per kind of amount.
struct amounts {
  std::map<std::string, api::quantity> requests;
  std::map<std::string, api::quantity> limits;
  bool all_limited = true; // every container limits both
};

void add(std::map<std::string, api::quantity>& to, const json& map) {
  for (const char* name : {"cpu", "memory"})
    if (const auto& value = member(map, name); value.is_string())
      if (auto q = api::quantity::parse(value.get_ref<const std::string&>()); q && !q->zero())
        to[name] += *q;
}

/// Whether a pod says as a whole what it needs; then its containers do not count.
bool says_itself(const json& resources) {
  for (const char* side : {"requests", "limits"})
    for (const char* name : {"cpu", "memory"})
      if (member(member(resources, side), name).is_string())
        return true;
  return false;
}

void add_part(const json& resources, amounts& to) {
  add(to.requests, member(resources, "requests"));
  add(to.limits, member(resources, "limits"));
  for (const char* name : {"cpu", "memory"})
    to.all_limited = to.all_limited && member(member(resources, "limits"), name).is_string();
}

amounts sum(const json& spec) {
  amounts out;
  if (const auto& own = member(spec, "resources"); says_itself(own)) {
    add_part(own, out);
    return out;
  }
  for (const char* list : {"containers", "initContainers"})
    for (const auto& container : member(spec, list))
      add_part(member(container, "resources"), out);
  return out;
}

/// A pod with limits as a whole asks for what its containers ask for together, or for its limits.
void request_as_a_whole(json& spec) {
  const auto limits = member(member(spec, "resources"), "limits");
  if (!limits.is_object() || limits.empty())
    return;
  auto& requests = spec["resources"]["requests"];
  if (!requests.is_object())
    requests = json::object();
  for (const char* name : {"cpu", "memory"})
    if (auto all = needed(spec, name); all && !requests.contains(name))
      requests[name] = all->text();
  for (const auto& [name, amount] : limits.items())
    if (!requests.contains(name))
      requests[name] = amount;
}

/// podIP is the first of podIPs. It counts where they differ: some clients know no other.
void align_addresses(json& status) {
  const auto& all = member(status, "podIPs");
  auto listed = all.empty() ? std::string{} : text_of(all[0], "ip");
  if (const auto first = text_of(status, "podIP"); first.empty() && !listed.empty())
    status["podIP"] = std::move(listed);
  else if (first != listed)
    status["podIPs"] = json::array({{{"ip", first}}});
}

} // namespace

void default_pod_spec(json& spec) {
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"})
    if (spec.contains(list))
      for (auto& container : spec[list])
        default_container(container);
  if (spec.contains("volumes"))
    for (auto& volume : spec["volumes"]) {
      if (!has_source(volume))
        volume["emptyDir"] = json::object();
      if (volume.contains("image") && text_of(volume["image"], "pullPolicy").empty())
        volume["image"]["pullPolicy"] = pull_policy(text_of(volume["image"], "reference"));
    }
  if (member(spec, "hostNetwork") == json(true))
    for (const char* list : {"containers", "initContainers"})
      if (spec.contains(list))
        for (auto& container : spec[list])
          if (container.contains("ports"))
            for (auto& port : container["ports"])
              if (number_of(port, "hostPort").value_or(0) == 0 && port.contains("containerPort"))
                port["hostPort"] = port["containerPort"];
  // one account under two names: what is set in one is set in both
  auto account = text_of(spec, "serviceAccountName");
  if (account.empty())
    account = text_of(spec, "serviceAccount");
  if (!account.empty())
    spec["serviceAccountName"] = spec["serviceAccount"] = account;
}

const char* qos_class(const json& spec) {
  auto total = sum(spec);
  if (total.requests.empty() && total.limits.empty())
    return "BestEffort";
  return total.all_limited && total.requests == total.limits ? "Guaranteed" : "Burstable";
}

void default_pod(json& tree) {
  auto& spec = tree["spec"];
  if (!spec.is_object())
    return;
  default_pod_spec(spec);
  for (const char* list : {"containers", "initContainers"})
    if (spec.contains(list))
      for (auto& container : spec[list])
        request_limits(container);
  request_as_a_whole(spec);
  auto& status = tree["status"];
  if (!status.is_object())
    status = json::object();
  if (!status.contains("phase"))
    status["phase"] = "Pending";
  align_addresses(status);
  status["qosClass"] = qos_class(spec); // follows from the spec, whoever writes it
}

} // namespace troupe::rules

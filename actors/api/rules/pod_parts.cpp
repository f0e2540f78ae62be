// What the subresources of a pod may change: its status, ephemeral containers, resources.
#include "actors/api/rules/defaults.hpp"
#include "actors/api/rules/kinds.hpp"
#include "actors/api/rules/names.hpp"
#include "actors/api/rules/pod_running.hpp"
#include "config/base/ip_range.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace troupe::rules {
namespace {

const field_path status_path{"status"};

/// The entries of a list by their names; of two with one name, the first.
class by_name {
public:
  explicit by_name(const json& list) {
    for (const auto& one : list)
      all_.emplace(text_of(one, "name"), &one);
  }
  const json* find(const std::string& name) const {
    auto at = all_.find(name);
    return at == all_.end() ? nullptr : at->second;
  }

private:
  std::map<std::string, const json*> all_;
};

/// A pod that a node runs from a file: the API only shows it.
bool is_mirror(const json& pod) {
  return member(member(pod, "metadata"), "annotations").contains("kubernetes.io/config.mirror");
}

// -- status

bool may_start_over(const json& spec) {
  for (const char* list : {"containers", "initContainers"})
    for (const auto& container : member(spec, list))
      for (const auto& one : member(container, "restartPolicyRules"))
        if (text_of(one, "action") == "RestartAllContainers")
          return true;
  return false;
}

/// Whether a container that ended with this code may run again. Those with rules of their own for
/// it are the node's business.
bool runs_again(const json& spec, const json* of, std::int64_t code) {
  auto policy = text_of(spec, "restartPolicy");
  if (of) {
    if (!member(*of, "restartPolicyRules").empty() || !member(*of, "resizePolicy").empty())
      return true;
    if (auto own = text_of(*of, "restartPolicy"); !own.empty())
      policy = own;
  }
  return policy == "OnFailure" ? code != 0 : policy != "Never";
}

void check_ends(const json& tree, const json& old, field_errors& out) {
  constexpr std::array<std::array<const char*, 2>, 3> lists{
    {{"containers", "containerStatuses"},
     {"initContainers", "initContainerStatuses"},
     {"ephemeralContainers", "ephemeralContainerStatuses"}}};
  const auto& spec = member(old, "spec");
  auto starts_over = may_start_over(spec);
  for (auto [list, statuses] : lists) {
    const auto& before = member(member(old, "status"), statuses);
    const by_name now{member(member(tree, "status"), statuses)};
    const by_name containers{member(spec, list)};
    for (std::size_t i = 0; i < before.size(); ++i) {
      const auto& ended = member(member(before[i], "state"), "terminated");
      auto name = text_of(before[i], "name");
      const auto* after = now.find(name);
      if (ended.is_null() || !after || !member(member(*after, "state"), "terminated").is_null())
        continue;
      if (list == std::string_view{"ephemeralContainers"} // they never run again
          || !(starts_over || runs_again(spec, containers.find(name), ended.value("exitCode", 0))))
        out.forbidden((status_path / statuses)[i] / "state",
                      "may not be transitioned to non-terminated state");
    }
  }
}

void check_addresses(const json& status, const char* key, field_errors& out) {
  const auto& all = member(status, key);
  for (std::size_t i = 0; i < all.size(); ++i)
    if (const auto ip = text_of(all[i], "ip"); !ip_address(ip).empty())
      out.invalid((status_path / key)[i], ip, ip_address(ip));
  auto family = [&](std::size_t i) { return family_of(text_of(all[i], "ip")); };
  if (all.size() > 2 || (all.size() == 2 && family(0) == family(1)))
    out.invalid(status_path / key, all, "may specify no more than one IP for each IP family");
}

void check_status(const json& tree, const json& old, field_errors& out) {
  const auto& status = member(tree, "status");
  check_form(status, "nominatedNodeName", dns_subdomain, status_path, out);
  const auto& conditions = member(status, "conditions");
  for (std::size_t i = 0; i < conditions.size(); ++i)
    check_form(conditions[i], "type", qualified_name, (status_path / "conditions")[i], out);
  check_addresses(status, "podIPs", out);
  check_addresses(status, "hostIPs", out);
  if (const auto& hosts = member(status, "hostIPs");
      !hosts.empty() && text_of(hosts[0], "ip") != text_of(status, "hostIP"))
    out.invalid((status_path / "hostIPs")[0] / "ip", text_of(hosts[0], "ip"),
                "must be equal to `hostIP`");
  check_ends(tree, old, out);
}

// -- ephemeral containers

void check_ephemeral(const json& tree, const json& old, field_errors& out) {
  if (is_mirror(old))
    return out.forbidden(field_path{}, "static pods do not support ephemeral containers");
  const auto at = spec_path / "ephemeralContainers";
  const by_name now{member(member(tree, "spec"), "ephemeralContainers")};
  for (const auto& before : member(member(old, "spec"), "ephemeralContainers")) {
    auto name = text_of(before, "name");
    const auto* after = now.find(name);
    if (!after)
      out.forbidden(at, "existing ephemeral containers \"" + name + "\" may not be removed");
    else if (*after != before)
      out.forbidden(at, "existing ephemeral containers \"" + name + "\" may not be changed");
  }
}

// -- resources

constexpr std::array<const char*, 2> sides{"requests", "limits"};

/// A container as it was before: with the cpu and memory that it had.
json with_old_amounts(json container, const json& before) {
  auto& resources = container["resources"];
  if (!resources.is_object())
    resources = json::object();
  for (const char* side : sides) {
    auto amounts = member(resources, side).is_object() ? resources[side] : json::object();
    for (const char* name : {"cpu", "memory"}) {
      const auto& had = member(member(member(before, "resources"), side), name);
      if (had.is_null())
        amounts.erase(name);
      else
        amounts[name] = had;
    }
    if (amounts.empty())
      resources.erase(side);
    else
      resources[side] = std::move(amounts);
  }
  return container;
}

/// Of a container or a pod: more of its resources than cpu and memory.
bool changes_more(const json& now, const json& was) {
  return with_old_amounts(now, was)["resources"] != with_old_amounts(was, was)["resources"];
}

void check_resized(const json& now, const json& was, const field_path& at, field_errors& out) {
  for (const char* side : sides) {
    const auto& before = member(member(was, "resources"), side);
    const auto& after = member(member(now, "resources"), side);
    auto removed = false;
    if (before.is_object())
      for (const auto& [name, amount] : before.items())
        removed = removed || !after.contains(name);
    if (removed)
      out.forbidden(at / "resources" / side,
                    "resource " + std::string{side} + " cannot be removed");
  }
}

void check_resize(const json& tree, const json& old, field_errors& out) {
  if (is_mirror(old))
    return out.forbidden(field_path{}, "static pods cannot be resized");
  const auto& spec = member(tree, "spec");
  const auto& was = member(old, "spec");
  if (text_of(member(was, "os"), "name") == "windows")
    return out.forbidden(field_path{}, "windows pods cannot be resized");
  check_runnable(spec, out);
  check_resized(spec, was, spec_path, out);
  if (changes_more(spec, was))
    out.forbidden(spec_path / "resources", "only cpu and memory resources are mutable");
  if (auto now = std::string_view{qos_class(spec)}; now != qos_class(was))
    out.invalid(spec_path, now, "Pod QOS Class may not change as a result of resizing");
  for (const char* list : {"containers", "initContainers"}) {
    const auto& before = member(was, list);
    const auto& after = member(spec, list);
    for (std::size_t i = 0; i < before.size() && i < after.size(); ++i) {
      auto init = list == std::string_view{"initContainers"};
      auto sidecar = init && text_of(before[i], "restartPolicy") == "Always";
      if (!init || sidecar)
        check_resized(after[i], before[i], (spec_path / list)[i], out);
      if (init && !sidecar ? after[i] != before[i] : changes_more(after[i], before[i]))
        out.forbidden(spec_path, !init     ? "only cpu and memory resources are mutable"
                                 : sidecar ? "only cpu and memory resources for sidecar containers "
                                             "are mutable"
                                           : "resources for non-sidecar init containers are "
                                             "immutable");
    }
  }
}

} // namespace

void check_pod_part(const json& tree, const json& old, std::string_view subresource,
                    field_errors& out) {
  if (subresource == "status")
    return check_status(tree, old, out);
  if (subresource != "ephemeralcontainers" && subresource != "resize")
    return;
  check_pod_spec(member(tree, "spec"), spec_path, out);
  if (subresource == "resize")
    check_resize(tree, old, out);
  else
    check_ephemeral(tree, old, out);
}

} // namespace troupe::rules

// What a pod's spec must be like, alone or as a template.
#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/container.hpp"
#include "actors/api/rules/names.hpp"
#include "actors/api/rules/paths.hpp"
#include "actors/api/rules/workload.hpp"
#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace troupe::rules {
namespace {

void check_mode(const json& of, const char* key, const field_path& at, field_errors& out) {
  if (auto mode = number_of(of, key); mode && (*mode < 0 || *mode > 0777))
    out.invalid(at / key, *mode, "must be a number between 0 and 0777 (octal), both inclusive");
}

/// The files of a ConfigMap, a Secret or the downward API, as a volume or as a projected source.
void check_items(const std::string& kind, const json& source, const field_path& at,
                 field_errors& out) {
  const auto& items = member(source, "items");
  for (std::size_t i = 0; i < items.size(); ++i) {
    auto here = (at / "items")[i];
    if (kind != "downwardAPI" && text_of(items[i], "key").empty())
      out.required(here / "key");
    check_path(text_of(items[i], "path"), path_rule::volume_file, here / "path", out);
    check_mode(items[i], "mode", here, out);
  }
}

void check_projected(const json& sources, const field_path& at, field_errors& out) {
  for (std::size_t i = 0; i < sources.size(); ++i)
    for (const auto& [kind, source] : sources[i].items()) {
      auto here = at[i] / kind;
      check_items(kind, source, here, out);
      if (kind == "serviceAccountToken" || kind == "clusterTrustBundle")
        check_path(text_of(source, "path"), path_rule::volume_file, here / "path", out);
      for (const char* key : {"credentialBundlePath", "keyPath", "certificateChainPath"})
        if (auto path = text_of(source, key); !path.empty())
          check_path(path, path_rule::volume_file, here / key, out);
    }
}

void check_volume(const json& volume, const field_path& at, field_errors& out) {
  std::string kind;
  for (const auto& [key, value] : volume.items()) {
    if (key == "name")
      continue;
    if (!kind.empty())
      return out.forbidden(at / key, "may not specify more than 1 volume type");
    kind = key;
  }
  if (kind.empty())
    return out.required(at, "must specify a volume type");
  const auto& source = volume[kind];
  auto need = [&](const char* of, const char* field) {
    if (kind == of && text_of(source, field).empty())
      out.required(at / kind / field);
  };
  need("hostPath", "path");
  need("secret", "secretName");
  need("configMap", "name");
  need("persistentVolumeClaim", "claimName");
  need("nfs", "server");
  need("nfs", "path");
  need("csi", "driver");
  if (kind == "hostPath")
    check_path(text_of(source, "path"), path_rule::no_backstep, at / kind / "path", out);
  if (kind == "gitRepo")
    check_path(text_of(source, "directory"), path_rule::relative, at / kind / "directory", out);
  if (auto path = text_of(source, "path"); kind == "nfs" && !path.empty() && path[0] != '/')
    out.invalid(at / kind / "path", path, "must be an absolute path");
  check_mode(source, "defaultMode", at / kind, out);
  check_items(kind, source, at / kind, out);
  check_projected(member(source, "sources"), at / kind / "sources", out);
  auto limit = api::quantity::parse(text_of(source, "sizeLimit"));
  if (kind == "emptyDir" && limit && limit->negative())
    out.forbidden(at / kind / "sizeLimit", "SizeLimit field must be a valid resource quantity");
}

/// The names that containers may mount.
std::set<std::string> check_volumes(const json& spec, const field_path& at, field_errors& out) {
  std::set<std::string> names;
  const auto& list = member(spec, "volumes");
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "volumes")[i];
    check_name(list[i], "name", dns_label, here, out);
    auto name = text_of(list[i], "name");
    if (!name.empty() && !names.insert(name).second)
      out.duplicate(here / "name", name);
    check_volume(list[i], here, out);
  }
  return names;
}

void check_toleration(const json& t, const field_path& at, field_errors& out) {
  auto key = text_of(t, "key");
  auto op = text_of(t, "operator");
  if (!key.empty()) {
    if (auto why = qualified_name(key); !why.empty())
      out.invalid(at / "key", key, why);
  } else if (op != "Exists") {
    out.invalid(
      at / "operator", op,
      "operator must be Exists when `key` is empty, which means \"match all values and all keys\"");
  }
  if (t.contains("tolerationSeconds") && text_of(t, "effect") != "NoExecute")
    out.invalid(at / "effect", text_of(t, "effect"),
                "effect must be 'NoExecute' when `tolerationSeconds` is set");
  if (op == "Exists" && !text_of(t, "value").empty())
    out.invalid(at / "operator", t, "value must be empty when `operator` is 'Exists'");
  else if (op.empty() || op == "Equal")
    if (auto why = label_value(text_of(t, "value")); !why.empty())
      out.invalid(at / "operator", text_of(t, "value"), why);
}

void check_spread(const json& c, const field_path& at, field_errors& out) {
  if (auto skew = number_of(c, "maxSkew").value_or(0); skew <= 0)
    out.invalid(at / "maxSkew", skew, "must be greater than zero");
  if (text_of(c, "topologyKey").empty())
    out.required(at / "topologyKey", "can not be empty");
  if (auto least = number_of(c, "minDomains"); least && *least <= 0)
    out.invalid(at / "minDomains", *least, "must be greater than zero");
  else if (auto action = text_of(c, "whenUnsatisfiable"); least && action != "DoNotSchedule")
    out.invalid(at / "minDomains", *least,
                "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not " + action);
  check_label_selector(member(c, "labelSelector"), at / "labelSelector", out);
}

void check_node_term(const json& term, const field_path& at, field_errors& out) {
  const auto& list = member(term, "matchExpressions");
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "matchExpressions")[i];
    auto op = text_of(list[i], "operator");
    const auto& values = member(list[i], "values");
    if ((op == "In" || op == "NotIn") && values.empty())
      out.required(here / "values", "must be specified when `operator` is 'In' or 'NotIn'");
    if ((op == "Exists" || op == "DoesNotExist") && !values.empty())
      out.forbidden(here / "values",
                    "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
    if ((op == "Gt" || op == "Lt") && values.size() != 1)
      out.required(here / "values",
                   "must be specified single value when `operator` is 'Lt' or 'Gt'");
    if (auto why = qualified_name(text_of(list[i], "key")); !why.empty())
      out.invalid(here / "key", text_of(list[i], "key"), why);
  }
  const auto& fields = member(term, "matchFields");
  for (std::size_t i = 0; i < fields.size(); ++i) {
    auto here = (at / "matchFields")[i];
    auto op = text_of(fields[i], "operator");
    if ((op == "In" || op == "NotIn") && member(fields[i], "values").size() != 1)
      out.required(
        here / "values",
        "must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
    else if (op != "In" && op != "NotIn")
      out.invalid(here / "operator", op, "not a valid selector operator");
    if (auto key = text_of(fields[i], "key"); key != "metadata.name")
      out.invalid(here / "key", key, "not a valid field selector key");
  }
}

void check_pod_terms(const json& terms, bool weighted, const field_path& at, field_errors& out) {
  for (std::size_t i = 0; i < terms.size(); ++i) {
    auto here = weighted ? at[i] / "podAffinityTerm" : at[i];
    const auto& term = weighted ? member(terms[i], "podAffinityTerm") : terms[i];
    if (weighted)
      if (auto w = number_of(terms[i], "weight").value_or(0); w < 1 || w > 100)
        out.invalid(at[i] / "weight", w, "must be in the range 1-100");
    if (text_of(term, "topologyKey").empty())
      out.required(here / "topologyKey", "can not be empty");
    else
      check_form(term, "topologyKey", qualified_name, here, out);
    check_label_selector(member(term, "labelSelector"), here / "labelSelector", out);
  }
}

void check_affinity(const json& affinity, const field_path& at, field_errors& out) {
  constexpr auto required = "requiredDuringSchedulingIgnoredDuringExecution";
  constexpr auto preferred = "preferredDuringSchedulingIgnoredDuringExecution";
  const auto& node = member(affinity, "nodeAffinity");
  if (const auto& must = member(node, required); must.is_object()) {
    auto here = at / "nodeAffinity" / required / "nodeSelectorTerms";
    const auto& terms = member(must, "nodeSelectorTerms");
    if (terms.empty())
      out.required(here, "must have at least one node selector term");
    for (std::size_t i = 0; i < terms.size(); ++i)
      check_node_term(terms[i], here[i], out);
  }
  const auto& wishes = member(node, preferred);
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    auto here = (at / "nodeAffinity" / preferred)[i];
    if (auto w = number_of(wishes[i], "weight").value_or(0); w < 1 || w > 100)
      out.invalid(here / "weight", w, "must be in the range 1-100");
    check_node_term(member(wishes[i], "preference"), here / "preference", out);
  }
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    check_pod_terms(member(member(affinity, kind), required), false, at / kind / required, out);
    check_pod_terms(member(member(affinity, kind), preferred), true, at / kind / preferred, out);
  }
}

void check_scheduling(const json& spec, const field_path& at, field_errors& out) {
  check_labels(member(spec, "nodeSelector"), at / "nodeSelector", out);
  check_affinity(member(spec, "affinity"), at / "affinity", out);
  const auto& tolerations = member(spec, "tolerations");
  for (std::size_t i = 0; i < tolerations.size(); ++i)
    check_toleration(tolerations[i], (at / "tolerations")[i], out);
  const auto& spread = member(spec, "topologySpreadConstraints");
  for (std::size_t i = 0; i < spread.size(); ++i)
    check_spread(spread[i], (at / "topologySpreadConstraints")[i], out);
  auto pair_of = [](const json& c) {
    return "{" + text_of(c, "topologyKey") + ", " + text_of(c, "whenUnsatisfiable") + "}";
  };
  std::map<std::string, std::size_t> last_of;
  for (std::size_t i = 0; i < spread.size(); ++i)
    last_of[pair_of(spread[i])] = i;
  for (std::size_t i = 0; i < spread.size(); ++i) {
    if (auto pair = pair_of(spread[i]); last_of[pair] != i)
      out.duplicate((at / "topologySpreadConstraints")[i] / "{topologyKey, whenUnsatisfiable}",
                    pair);
  }
  const auto& gates = member(spec, "schedulingGates");
  std::set<std::string> gate_names;
  for (std::size_t i = 0; i < gates.size(); ++i) {
    auto here = (at / "schedulingGates")[i];
    check_name(gates[i], "name", qualified_name, here, out);
    if (auto name = text_of(gates[i], "name"); !gate_names.insert(name).second)
      out.duplicate(here, name);
  }
  if (!gates.empty() && !text_of(spec, "nodeName").empty())
    out.forbidden(at / "nodeName", "cannot be set until all schedulingGates have been cleared");
}

void check_containers(const json& spec, const std::set<std::string>& volumes, const field_path& at,
                      field_errors& out) {
  container_context c{.volumes = volumes,
                      .host_network = member(spec, "hostNetwork") == json(true),
                      .host_users = member(spec, "hostUsers") != json(false),
                      .names = {},
                      .host_ports = {}};
  if (member(spec, "containers").empty())
    out.required(at / "containers");
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"}) {
    const auto& containers = member(spec, list);
    c.how = list == std::string_view{"containers"}       ? container_context::role::app
            : list == std::string_view{"initContainers"} ? container_context::role::init
                                                         : container_context::role::ephemeral;
    for (std::size_t i = 0; i < containers.size(); ++i) {
      check_container(containers[i], c, (at / list)[i], out);
      if (auto target = text_of(containers[i], "targetContainerName");
          !target.empty() && !c.names.contains(target))
        out.not_found((at / list)[i] / "targetContainerName", target);
    }
  }
}

void check_pod_security(const json& spec, const field_path& at, field_errors& out) {
  const auto& security = member(spec, "securityContext");
  for (const char* key : {"runAsUser", "runAsGroup", "fsGroup"})
    check_id(security, key, at, out);
  const auto& groups = member(security, "supplementalGroups");
  for (std::size_t i = 0; i < groups.size(); ++i)
    if (groups[i] < 0 || groups[i] > 2147483647)
      out.invalid((at / "supplementalGroups")[i], groups[i],
                  "must be between 0 and 2147483647, inclusive");
  check_seccomp(member(security, "seccompProfile"), at / "seccompProfile", out);
  const auto& sysctls = member(security, "sysctls");
  std::set<std::string> names;
  for (std::size_t i = 0; i < sysctls.size(); ++i) {
    auto name = text_of(sysctls[i], "name");
    if (name.empty())
      out.required((at / "sysctls")[i] / "name");
    else if (auto why = sysctl_name(name); !why.empty())
      out.invalid((at / "sysctls")[i] / "name", name, why);
    else if (!names.insert(name).second)
      out.duplicate((at / "sysctls")[i] / "name", name);
  }
}

/// How a pod finds names: its own servers, and what stands in its hosts file.
void check_resolving(const json& spec, const field_path& at, field_errors& out) {
  const auto& aliases = member(spec, "hostAliases");
  for (std::size_t i = 0; i < aliases.size(); ++i) {
    auto here = (at / "hostAliases")[i];
    check_name(aliases[i], "ip", ip_address, here, out);
    for (const auto& name : member(aliases[i], "hostnames"))
      if (auto why = dns_subdomain(name.get<std::string>()); !why.empty())
        out.invalid(here / "hostnames", name, why);
  }
  const auto& dns = member(spec, "dnsConfig");
  const auto& servers = member(dns, "nameservers");
  auto here = at / "dnsConfig";
  if (text_of(spec, "dnsPolicy") == "None" && servers.empty())
    out.required(here / "nameservers",
                 "must provide at least one DNS nameserver when `dnsPolicy` is None");
  if (servers.size() > 3)
    out.invalid(here / "nameservers", servers, "must not have more than 3 nameservers");
  for (std::size_t i = 0; i < servers.size(); ++i)
    if (auto why = ip_address(servers[i].get<std::string>()); !why.empty())
      out.invalid((here / "nameservers")[i], servers[i], why);
  const auto& options = member(dns, "options");
  for (std::size_t i = 0; i < options.size(); ++i)
    if (text_of(options[i], "name").empty())
      out.required((here / "options")[i], "must not be empty");
}

void check_claiming_pod_spec(const json& spec, const json& claims, const field_path& at,
                             field_errors& out) {
  auto volumes = check_volumes(spec, at, out);
  for (const auto& claim : claims)
    volumes.insert(text_of(member(claim, "metadata"), "name"));
  check_containers(spec, volumes, at, out);
  for (const char* side : {"limits", "requests"})
    check_amounts(member(member(spec, "resources"), side), at / "resources" / side, out);
  check_amounts(member(spec, "overhead"), at / "overhead", out);
  check_scheduling(spec, at, out);
  check_form(spec, "serviceAccountName", dns_subdomain, at, out);
  check_form(spec, "nodeName", dns_subdomain, at, out);
  check_form(spec, "hostname", dns_label, at, out);
  check_form(spec, "subdomain", dns_label, at, out);
  check_form(spec, "priorityClassName", dns_subdomain, at, out);
  check_form(spec, "runtimeClassName", dns_subdomain, at, out);
  check_form(spec, "schedulerName", dns_subdomain, at, out);
  check_at_least(spec, "terminationGracePeriodSeconds", 0, at, out);
  if (auto n = number_of(spec, "activeDeadlineSeconds"); n && (*n < 1 || *n > 2147483647))
    out.invalid(at / "activeDeadlineSeconds", *n, "must be between 1 and 2147483647, inclusive");
  check_resolving(spec, at, out);
  check_pod_security(spec, at / "securityContext", out);
  constexpr std::array<std::string_view, 2> systems{"linux", "windows"};
  check_one_of(member(spec, "os"), "name", systems, at / "os", out);
  const auto& gates = member(spec, "readinessGates");
  for (std::size_t i = 0; i < gates.size(); ++i)
    check_form(gates[i], "conditionType", qualified_name, (at / "readinessGates")[i], out);
}

} // namespace

void check_pod_spec(const json& spec, const field_path& at, field_errors& out) {
  check_claiming_pod_spec(spec, {}, at, out);
}

void check_template(const json& tmpl, const field_path& at, field_errors& out) {
  check_claiming_template(tmpl, {}, at, out);
}

void check_claiming_template(const json& tmpl, const json& claims, const field_path& at,
                             field_errors& out) {
  const auto& meta = member(tmpl, "metadata");
  check_labels(member(meta, "labels"), at / "metadata" / "labels", out);
  check_annotations(member(meta, "annotations"), at / "metadata" / "annotations", out);
  check_profile_annotations(member(meta, "annotations"), at / "metadata" / "annotations", out);
  const auto& spec = member(tmpl, "spec");
  if (member(spec, "ephemeralContainers").empty())
    return check_claiming_pod_spec(spec, claims, at / "spec", out);
  out.forbidden(at / "spec" / "ephemeralContainers",
                "ephemeral containers not allowed in pod template");
  check_claiming_pod_spec(without(spec, {"ephemeralContainers"}), claims, at / "spec", out);
}

} // namespace troupe::rules

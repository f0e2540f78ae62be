#include "actors/api/rules/container.hpp"

#include "actors/api/rules/names.hpp"
#include "actors/api/rules/paths.hpp"
#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>

namespace troupe::rules {
namespace {

void check_ports(const json& container, container_context& c, const field_path& at,
                 field_errors& out) {
  const auto& list = member(container, "ports");
  std::set<std::string> names;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "ports")[i];
    const auto& port = list[i];
    auto name = text_of(port, "name");
    if (!name.empty()) {
      if (auto why = port_name(name); !why.empty())
        out.invalid(here / "name", name, why);
      else if (!names.insert(name).second)
        out.duplicate(here / "name", name);
    }
    if (!port.contains("containerPort") || port["containerPort"] == 0)
      out.required(here / "containerPort");
    else
      check_port(port, "containerPort", here, out);
    auto host = number_of(port, "hostPort").value_or(0);
    if (host == 0)
      continue;
    check_port(port, "hostPort", here, out);
    check_form(port, "hostIP", ip_address, here, out);
    if (c.host_network && host != number_of(port, "containerPort").value_or(0))
      out.invalid(here / "hostPort", host, "must match `containerPort` when `hostNetwork` is true");
    auto taken =
      text_of(port, "protocol") + "/" + text_of(port, "hostIP") + "/" + std::to_string(host);
    if (c.how == container_context::role::app && !c.host_ports.insert(taken).second)
      out.duplicate(here / "hostPort", taken);
  }
}

/// The field of a pod that a variable shows.
void check_field_ref(const json& ref, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 9> shown{"metadata.name",
                                                  "metadata.namespace",
                                                  "metadata.uid",
                                                  "spec.nodeName",
                                                  "spec.serviceAccountName",
                                                  "status.hostIP",
                                                  "status.hostIPs",
                                                  "status.podIP",
                                                  "status.podIPs"};
  constexpr std::array<std::string_view, 5> known{"metadata.annotations", "metadata.labels",
                                                  "spec.restartPolicy", "spec.schedulerName",
                                                  "status.phase"};
  auto path = text_of(ref, "fieldPath");
  auto among = [&](auto list) { return std::find(list.begin(), list.end(), path) != list.end(); };
  if (path.empty())
    out.required(at / "fieldPath");
  else if (among(shown) || path.starts_with("metadata.labels['")
           || path.starts_with("metadata.annotations['"))
    return;
  else if (among(known))
    out.not_supported(at / "fieldPath", path, shown);
  else
    out.invalid(at / "fieldPath", path,
                "error converting fieldPath: field label not supported: " + path);
}

void check_resource_ref(const json& ref, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 6> shown{
    "limits.cpu",   "limits.ephemeral-storage",   "limits.memory",
    "requests.cpu", "requests.ephemeral-storage", "requests.memory"};
  auto resource = text_of(ref, "resource");
  if (resource.empty())
    out.required(at / "resource");
  else if (!resource.starts_with("limits.hugepages-")
           && !resource.starts_with("requests.hugepages-"))
    check_one_of(ref, "resource", shown, at, out);
}

void check_env_source(const json& from, const field_path& at, field_errors& out) {
  if (from.size() != 1)
    return out.invalid(
      at, from.empty() ? json("") : from,
      from.empty()
        ? "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or `secretKeyRef`"
        : "may not have more than one field specified at a time");
  for (const char* kind : {"configMapKeyRef", "secretKeyRef"})
    if (const auto& ref = member(from, kind); ref.is_object()) {
      check_name(ref, "key", config_key, at / kind, out);
      if (text_of(ref, "name").empty())
        out.required(at / kind / "name");
    }
  if (const auto& ref = member(from, "fieldRef"); ref.is_object())
    check_field_ref(ref, at / "fieldRef", out);
  if (const auto& ref = member(from, "resourceFieldRef"); ref.is_object())
    check_resource_ref(ref, at / "resourceFieldRef", out);
  if (const auto& ref = member(from, "fileKeyRef"); ref.is_object())
    check_path(text_of(ref, "path"), path_rule::no_backstep, at / "fileKeyRef" / "path", out);
}

void check_env(const json& container, const field_path& at, field_errors& out) {
  const auto& list = member(container, "env");
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "env")[i];
    check_name(list[i], "name", env_name, here, out);
    if (!list[i].contains("valueFrom"))
      continue;
    if (!text_of(list[i], "value").empty())
      out.invalid(here / "valueFrom", "", "may not be specified when `value` is not empty");
    else
      check_env_source(list[i]["valueFrom"], here / "valueFrom", out);
  }
  const auto& whole = member(container, "envFrom");
  for (std::size_t i = 0; i < whole.size(); ++i) {
    auto here = (at / "envFrom")[i];
    auto sources = whole[i].contains("configMapRef") + whole[i].contains("secretRef");
    if (sources == 0)
      out.invalid(here, "", "must specify one of: `configMapRef` or `secretRef`");
    else if (sources > 1)
      out.invalid(here, "", "may not have more than one field specified at a time");
  }
}

void check_mounts(const json& container, const container_context& c, const field_path& at,
                  field_errors& out) {
  const auto& list = member(container, "volumeMounts");
  std::set<std::string> paths;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto here = (at / "volumeMounts")[i];
    auto name = text_of(list[i], "name");
    if (name.empty())
      out.required(here / "name");
    else if (!c.volumes.contains(name))
      out.not_found(here / "name", name);
    auto path = text_of(list[i], "mountPath");
    if (path.empty())
      out.required(here / "mountPath");
    else if (!paths.insert(path).second)
      out.invalid(here / "mountPath", path, "must be unique");
    auto sub = text_of(list[i], "subPath");
    auto expression = text_of(list[i], "subPathExpr");
    check_path(sub, path_rule::relative, here / "subPath", out);
    check_path(expression, path_rule::relative, here / "subPathExpr", out);
    if (!sub.empty() && !expression.empty())
      out.invalid(here / "subPathExpr", expression,
                  "subPathExpr and subPath are mutually exclusive");
    if (text_of(list[i], "mountPropagation") == "Bidirectional"
        && member(member(container, "securityContext"), "privileged") != json(true))
      out.forbidden(here / "mountPropagation",
                    "Bidirectional mount propagation is available only to privileged containers");
  }
  const auto& devices = member(container, "volumeDevices");
  for (std::size_t i = 0; i < devices.size(); ++i)
    check_path(text_of(devices[i], "devicePath"), path_rule::no_backstep,
               (at / "volumeDevices")[i] / "devicePath", out);
}

/// What a node counts beside what Kubernetes knows: whole, and never more than there is.
bool extended(const std::string& name) {
  return name.find('/') != name.npos && name.find("kubernetes.io/") == name.npos;
}

void check_resources(const json& container, const field_path& at, field_errors& out) {
  const auto& resources = member(container, "resources");
  const auto& limits = member(resources, "limits");
  const auto& requests = member(resources, "requests");
  check_amounts(limits, at / "limits", out);
  check_resource_names(limits, at / "limits", out);
  check_amounts(requests, at / "requests", out);
  check_resource_names(requests, at / "requests", out);
  if (!requests.is_object())
    return;
  for (const auto& [name, amount] : requests.items()) {
    const auto& limit = member(limits, name);
    if (limit.is_null() && extended(name))
      out.required(at / "limits", "Limit must be set for non overcommitable resources");
    if (!limit.is_string() || !amount.is_string())
      continue;
    auto most = api::quantity::parse(limit.get_ref<const std::string&>());
    auto asked = api::quantity::parse(amount.get_ref<const std::string&>());
    if (most && asked && extended(name) && *asked != *most)
      out.invalid(at / "requests", amount,
                  "must be equal to " + name + " limit of " + most->text());
    else if (most && asked && *asked > *most)
      out.invalid(at / "requests", amount,
                  "must be less than or equal to " + name + " limit of " + most->text());
  }
}

void check_probe(const json& container, const char* kind, const field_path& at, field_errors& out) {
  const auto& probe = member(container, kind);
  if (!probe.is_object())
    return;
  auto here = at / kind;
  auto handlers = 0;
  for (const char* handler : {"exec", "httpGet", "tcpSocket", "grpc", "sleep"})
    if (probe.contains(handler) && ++handlers > 1)
      out.forbidden(here / handler, "may not specify more than 1 handler type");
  if (handlers == 0)
    out.required(here, "must specify a handler type");
  for (const auto& header : member(member(probe, "httpGet"), "httpHeaders"))
    if (auto why = header_name(text_of(header, "name")); !why.empty())
      out.invalid(here / "httpGet" / "httpHeaders", text_of(header, "name"), why);
  if (const auto& exec = member(probe, "exec"); exec.is_object() && member(exec, "command").empty())
    out.required(here / "exec" / "command");
  for (const char* handler : {"httpGet", "tcpSocket", "grpc"})
    check_port(member(probe, handler), "port", here / handler, out);
  for (const char* key : {"initialDelaySeconds", "timeoutSeconds", "periodSeconds",
                          "successThreshold", "failureThreshold"})
    check_at_least(probe, key, 0, here, out);
  auto grace = number_of(probe, "terminationGracePeriodSeconds");
  if (grace && kind == std::string_view{"readinessProbe"})
    out.invalid(here / "terminationGracePeriodSeconds", *grace,
                "must not be set for readinessProbes");
  else if (grace && *grace <= 0)
    out.invalid(here / "terminationGracePeriodSeconds", *grace, "must be greater than 0");
  if (kind != std::string_view{"readinessProbe"}
      && number_of(probe, "successThreshold").value_or(1) != 1)
    out.invalid(here / "successThreshold", probe["successThreshold"], "must be 1");
}

void check_security(const json& container, const container_context& c, const field_path& at,
                    field_errors& out) {
  const auto& security = member(container, "securityContext");
  for (const char* key : {"runAsUser", "runAsGroup"})
    check_id(security, key, at, out);
  check_seccomp(member(security, "seccompProfile"), at / "seccompProfile", out);
  if (c.host_users && text_of(security, "procMount") == "Unmasked")
    out.invalid(at / "procMount", "Unmasked", "`hostUsers` must be false to use `Unmasked`");
  if (member(security, "allowPrivilegeEscalation") == json(false)
      && member(security, "privileged") == json(true))
    out.invalid(at, security,
                "cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
}

/// It joins a pod that runs: nothing is reserved for it, and nobody waits for it.
void check_ephemeral_fields(const json& container, const field_path& at, field_errors& out) {
  for (const char* field : {"ports", "resources", "lifecycle"})
    if (!member(container, field).empty())
      out.forbidden(at / field, "cannot be set for an Ephemeral Container");
  const auto& mounts = member(container, "volumeMounts");
  for (std::size_t i = 0; i < mounts.size(); ++i)
    for (const char* field : {"subPath", "subPathExpr"})
      if (!text_of(mounts[i], field).empty())
        out.forbidden((at / "volumeMounts")[i] / field, "cannot be set for an Ephemeral Container");
}

} // namespace

void check_resource_names(const json& map, const field_path& at, field_errors& out) {
  constexpr std::array<std::string_view, 3> standard{"cpu", "ephemeral-storage", "memory"};
  if (!map.is_object())
    return;
  for (const auto& [name, amount] : map.items()) {
    if (name.find('/') == name.npos && !name.starts_with("hugepages-")
        && std::find(standard.begin(), standard.end(), name) == standard.end()) {
      out.invalid(at.key(name), name, "must be a standard resource type or fully qualified");
      out.invalid(at.key(name), name, "must be a standard resource for containers");
    }
    auto q = extended(name) && amount.is_string()
               ? api::quantity::parse(amount.get_ref<const std::string&>())
               : result<api::quantity>{failure{}};
    if (q && !q->whole())
      out.invalid(at.key(name), amount, "must be an integer");
  }
}

void check_seccomp(const json& profile, const field_path& at, field_errors& out) {
  if (!profile.is_object())
    return;
  auto local = text_of(profile, "type") == "Localhost";
  auto file = text_of(profile, "localhostProfile");
  if (local && file.empty())
    out.required(at / "localhostProfile", "must be set when seccomp type is Localhost");
  else if (!local && profile.contains("localhostProfile"))
    out.invalid(at / "localhostProfile", file, "can only be set when seccomp type is Localhost");
  else if (local)
    check_path(file, path_rule::relative, at / "localhostProfile", out);
}

void check_container(const json& container, container_context& c, const field_path& at,
                     field_errors& out) {
  using role = container_context::role;
  auto name = text_of(container, "name");
  check_name(container, "name", dns_label, at, out);
  if (!name.empty() && !c.names.insert(name).second)
    out.duplicate(at / "name", name);
  auto image = text_of(container, "image");
  if (image.empty())
    out.required(at / "image");
  else if (image.front() == ' ' || image.back() == ' ')
    out.invalid(at / "image", image, "must not have leading or trailing whitespace");
  check_ports(container, c, at, out);
  check_env(container, at, out);
  check_mounts(container, c, at, out);
  check_resources(container, at / "resources", out);
  check_security(container, c, at / "securityContext", out);
  auto sidecar = c.how == role::init && text_of(container, "restartPolicy") == "Always";
  for (const char* probe : {"livenessProbe", "readinessProbe", "startupProbe"}) {
    if (c.how == role::app || sidecar)
      check_probe(container, probe, at, out);
    else if (container.contains(probe))
      out.forbidden(at / probe,
                    c.how == role::init
                      ? "may not be set for init containers without restartPolicy=Always"
                      : "cannot be set for an Ephemeral Container");
  }
  if (c.how == role::ephemeral)
    return check_ephemeral_fields(container, at, out);
  if (c.how == role::init && !sidecar && container.contains("lifecycle"))
    return out.forbidden(at / "lifecycle",
                         "may not be set for init containers without restartPolicy=Always");
  for (const char* hook : {"postStart", "preStop"})
    check_probe(member(container, "lifecycle"), hook, at / "lifecycle", out);
}

} // namespace troupe::rules

#include "actors/kubelet/pod/view.hpp"

#include "config/api/peek.hpp"
#include "config/api/quantity.hpp"
#include "config/codec/json.hpp"
#include "config/codec/member.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

using codec::member;

std::string text(const json& in, const char* key, std::string otherwise = {}) {
  const auto& value = member(in, key);
  return value.is_null() ? std::move(otherwise) : value.get<std::string>();
}

template <class T> T value(const json& in, const char* key, T otherwise) {
  const auto& found = member(in, key);
  return found.is_null() ? otherwise : found.get<T>();
}

template <class T> std::optional<T> maybe(const json& in, const char* key) {
  const auto& found = member(in, key);
  return found.is_null() ? std::nullopt : std::optional<T>(found.get<T>());
}

std::vector<std::string> texts(const json& in, const char* key) {
  const auto& found = member(in, key);
  return found.is_null() ? std::vector<std::string>() : found.get<std::vector<std::string>>();
}

duration seconds(const json& in, const char* key, std::int64_t otherwise) {
  return std::chrono::seconds(value<std::int64_t>(in, key, otherwise));
}

/// An IntOrString as text.
std::string port_text(const json& in, const char* key) {
  const auto& found = member(in, key);
  return found.is_number() ? std::to_string(found.get<std::int64_t>())
         : found.is_null() ? std::string()
                           : found.get<std::string>();
}

template <class Read> auto each(const json& in, const char* key, Read read) {
  std::vector<decltype(read(in))> out;
  for (const auto& one : member(in, key))
    out.push_back(read(one));
  return out;
}

amounts read_amounts(const json& in) {
  auto of = [&](const char* key) {
    const auto& found = member(in, key);
    if (found.is_null())
      return api::quantity();
    auto parsed = api::quantity::parse(found.is_string() ? found.get<std::string>() : found.dump());
    return parsed ? *parsed : api::quantity();
  };
  auto units = [&](const char* key) { return amounts::bounded(of(key).units()); };
  amounts out{amounts::bounded(of("cpu").milli()), units("memory"), units("ephemeral-storage")};
  for (const auto& [name, amount] : in.items())
    if (name.starts_with("hugepages-") || name.find('/') != std::string::npos)
      out.others[name] = units(name.c_str());
  return out;
}

env_var read_env(const json& in) {
  env_var out{text(in, "name"), text(in, "value")};
  const auto& from = member(in, "valueFrom");
  if (const auto& f = member(from, "fieldRef"); !f.is_null())
    out.value = from_field{text(f, "fieldPath")};
  else if (const auto& r = member(from, "resourceFieldRef"); !r.is_null())
    out.value = from_resource{text(r, "containerName"), text(r, "resource"), text(r, "divisor")};
  else if (const auto& c = member(from, "configMapKeyRef"); !c.is_null())
    out.value = from_key{false, text(c, "name"), text(c, "key"), value(c, "optional", false)};
  else if (const auto& s = member(from, "secretKeyRef"); !s.is_null())
    out.value = from_key{true, text(s, "name"), text(s, "key"), value(s, "optional", false)};
  else if (const auto& file = member(from, "fileKeyRef"); !file.is_null())
    out.value = from_file{text(file, "volumeName"), text(file, "path"), text(file, "key"),
                          value(file, "optional", false)};
  return out;
}

env_source read_env_source(const json& in) {
  auto secret = !member(in, "secretRef").is_null();
  const auto& ref = member(in, secret ? "secretRef" : "configMapRef");
  return {secret, text(ref, "name"), text(in, "prefix"), value(ref, "optional", false)};
}

container_port read_port(const json& in) {
  return {text(in, "name"), text(in, "protocol", "TCP"), value(in, "containerPort", 0),
          value(in, "hostPort", 0), text(in, "hostIP")};
}

security_profile read_profile(const json& in) {
  return {text(in, "type"), text(in, "localhostProfile")};
}

security_context read_security(const json& in) {
  security_context out;
  out.run_as_user = maybe<std::int64_t>(in, "runAsUser");
  out.run_as_group = maybe<std::int64_t>(in, "runAsGroup");
  out.run_as_non_root = maybe<bool>(in, "runAsNonRoot");
  out.allow_escalation = maybe<bool>(in, "allowPrivilegeEscalation");
  out.privileged = value(in, "privileged", false);
  out.read_only_root = value(in, "readOnlyRootFilesystem", false);
  out.unmasked_proc = text(in, "procMount") == "Unmasked";
  out.add = texts(member(in, "capabilities"), "add");
  out.drop = texts(member(in, "capabilities"), "drop");
  out.seccomp = read_profile(member(in, "seccompProfile"));
  out.apparmor = read_profile(member(in, "appArmorProfile"));
  const auto& se_linux = member(in, "seLinuxOptions");
  out.se_linux = {text(se_linux, "user"), text(se_linux, "role"), text(se_linux, "type"),
                  text(se_linux, "level")};
  return out;
}

volume_mount read_mount(const json& in) {
  return {text(in, "name"),
          text(in, "mountPath"),
          text(in, "subPath"),
          text(in, "subPathExpr"),
          value(in, "readOnly", false),
          text(in, "recursiveReadOnly"),
          text(in, "mountPropagation")};
}

std::optional<action> read_action(const json& in) {
  if (const auto& e = member(in, "exec"); !e.is_null())
    return exec_action{texts(e, "command")};
  if (const auto& h = member(in, "httpGet"); !h.is_null()) {
    http_action out;
    out.path = text(h, "path", "/");
    out.port = port_text(h, "port");
    out.host = text(h, "host");
    out.scheme = text(h, "scheme", "HTTP");
    for (const auto& header : member(h, "httpHeaders"))
      out.headers.emplace_back(text(header, "name"), text(header, "value"));
    return out;
  }
  if (const auto& t = member(in, "tcpSocket"); !t.is_null())
    return tcp_action{port_text(t, "port"), text(t, "host")};
  if (const auto& g = member(in, "grpc"); !g.is_null())
    return grpc_action{value(g, "port", 0), text(g, "service")};
  if (const auto& s = member(in, "sleep"); !s.is_null())
    return sleep_action{value<std::int64_t>(s, "seconds", 0)};
  return std::nullopt;
}

std::optional<probe> read_probe(const json& in) {
  auto act = read_action(in);
  if (!act)
    return std::nullopt;
  probe out;
  out.act = *std::move(act);
  out.initial_delay = seconds(in, "initialDelaySeconds", 0);
  out.period = seconds(in, "periodSeconds", 10);
  out.timeout = seconds(in, "timeoutSeconds", 1);
  out.successes = value(in, "successThreshold", 1);
  out.failures = value(in, "failureThreshold", 3);
  out.grace = maybe<std::int64_t>(in, "terminationGracePeriodSeconds");
  return out;
}

std::optional<restart_policy> read_restart(const json& in) {
  auto policy = text(in, "restartPolicy");
  if (policy.empty())
    return std::nullopt;
  return policy == "Never"       ? restart_policy::never
         : policy == "OnFailure" ? restart_policy::on_failure
                                 : restart_policy::always;
}

restart_rule read_rule(const json& in) {
  const auto& codes = member(in, "exitCodes");
  return {text(in, "action") == "RestartAllContainers", text(codes, "operator") != "NotIn",
          value(codes, "values", std::vector<std::int32_t>())};
}

bool restarts_for(const json& in, std::string_view resource) {
  const auto& all = member(in, "resizePolicy");
  return std::any_of(all.begin(), all.end(), [&](const json& one) {
    return text(one, "resourceName") == resource
           && text(one, "restartPolicy") == "RestartContainer";
  });
}

std::optional<pull_policy> read_pull(const std::string& policy) {
  if (policy.empty())
    return std::nullopt;
  return policy == "Always"  ? pull_policy::always
         : policy == "Never" ? pull_policy::never
                             : pull_policy::if_not_present;
}

/// Of what a change means another container: name and image. (Other fields cannot change, or change
/// in place.) FNV-1a, 64 bits.
std::string hash_of(std::string_view name, std::string_view image) {
  std::uint64_t h = 0xcbf29ce484222325U;
  auto add = [&h](std::string_view bytes) {
    for (unsigned char c : bytes)
      h = (h ^ c) * 0x100000001b3U;
    h = (h ^ 0xffU) * 0x100000001b3U;
  };
  add(name);
  add(image);
  std::array<char, 17> digits{};
  std::snprintf(digits.data(), digits.size(), "%016llx", static_cast<unsigned long long>(h));
  return digits.data();
}

container read_container(const json& in) {
  container out;
  out.name = text(in, "name");
  out.image = text(in, "image");
  out.pull = read_pull(text(in, "imagePullPolicy"));
  out.command = texts(in, "command");
  out.args = texts(in, "args");
  out.working_dir = text(in, "workingDir");
  out.env = each(in, "env", read_env);
  out.env_from = each(in, "envFrom", read_env_source);
  out.ports = each(in, "ports", read_port);
  out.requests = read_amounts(member(member(in, "resources"), "requests"));
  out.limits = read_amounts(member(member(in, "resources"), "limits"));
  out.mounts = each(in, "volumeMounts", read_mount);
  out.security = read_security(member(in, "securityContext"));
  out.input = value(in, "stdin", false);
  out.input_once = value(in, "stdinOnce", false);
  out.tty = value(in, "tty", false);
  out.restart = read_restart(in);
  out.restart_rules = each(in, "restartPolicyRules", read_rule);
  out.restarts_for_cpu = restarts_for(in, "cpu");
  out.restarts_for_memory = restarts_for(in, "memory");
  out.liveness = read_probe(member(in, "livenessProbe"));
  out.readiness = read_probe(member(in, "readinessProbe"));
  out.startup = read_probe(member(in, "startupProbe"));
  out.post_start = read_action(member(member(in, "lifecycle"), "postStart"));
  out.pre_stop = read_action(member(member(in, "lifecycle"), "preStop"));
  out.target = text(in, "targetContainerName");
  out.termination_message_path = text(in, "terminationMessagePath", "/dev/termination-log");
  out.fallback_to_logs = text(in, "terminationMessagePolicy") == "FallbackToLogsOnError";
  out.hash = hash_of(out.name, out.image);
  return out;
}

volume read_volume(const json& in) {
  volume out;
  out.name = text(in, "name");
  for (const auto& [key, source] : in.items()) {
    if (key == "name")
      continue;
    out.source = key;
    if (key == "hostPath") {
      out.host_path = text(source, "path");
      out.host_path_type = text(source, "type");
    } else if (key == "emptyDir") {
      out.medium = text(source, "medium");
      if (auto limit = text(source, "sizeLimit"); !limit.empty())
        if (auto size = api::quantity::parse(limit))
          out.size_limit = size->units();
    } else if (key == "image") {
      out.image = text(source, "reference");
      out.pull = read_pull(text(source, "pullPolicy"));
    } else {
      out.json = source.dump();
    }
  }
  return out;
}

void read_dns(const json& spec, pod& out) {
  out.dns_policy = text(spec, "dnsPolicy", "ClusterFirst");
  const auto& config = member(spec, "dnsConfig");
  out.dns_servers = texts(config, "nameservers");
  out.dns_searches = texts(config, "searches");
  out.dns_options = each(config, "options", [](const json& in) {
    return dns_option{text(in, "name"), maybe<std::string>(in, "value")};
  });
}

void read_pod_security(const json& in, pod& out) {
  out.security = read_security(in);
  for (const auto& group : member(in, "supplementalGroups"))
    out.supplemental_groups.push_back(group.get<std::int64_t>());
  out.fs_group = maybe<std::int64_t>(in, "fsGroup");
  out.only_these_groups = text(in, "supplementalGroupsPolicy") == "Strict";
  for (const auto& sysctl : member(in, "sysctls"))
    out.sysctls.emplace_back(text(sysctl, "name"), text(sysctl, "value"));
}

void read_placement(const json& spec, pod& out) {
  out.tolerations = each(spec, "tolerations", [](const json& in) {
    return toleration{text(in, "key"), text(in, "operator", "Equal"), text(in, "value"),
                      text(in, "effect")};
  });
  for (const auto& [key, wanted] : member(spec, "nodeSelector").items())
    out.node_selector.emplace_back(key, wanted.get<std::string>());
  out.priority = value<std::int64_t>(spec, "priority", 0);
}

void read_spec(const json& spec, pod& out) {
  out.node = text(spec, "nodeName");
  out.init = each(spec, "initContainers", read_container);
  out.containers = each(spec, "containers", read_container);
  out.ephemeral = each(spec, "ephemeralContainers", read_container);
  out.volumes = each(spec, "volumes", read_volume);
  out.restart = read_restart(spec).value_or(restart_policy::always);
  out.grace = seconds(spec, "terminationGracePeriodSeconds", 30);
  if (auto limit = maybe<std::int64_t>(spec, "activeDeadlineSeconds"))
    out.active_deadline = std::chrono::seconds(*limit);
  out.service_account = text(spec, "serviceAccountName", "default");
  out.hostname = text(spec, "hostname");
  out.subdomain = text(spec, "subdomain");
  out.hostname_override = text(spec, "hostnameOverride");
  out.full_hostname = value(spec, "setHostnameAsFQDN", false);
  out.host_network = value(spec, "hostNetwork", false);
  out.host_pid = value(spec, "hostPID", false);
  out.host_ipc = value(spec, "hostIPC", false);
  out.shared_pid = value(spec, "shareProcessNamespace", false);
  out.own_users = !value(spec, "hostUsers", true);
  out.service_links = value(spec, "enableServiceLinks", true);
  out.runtime_class = text(spec, "runtimeClassName");
  out.aliases = each(spec, "hostAliases", [](const json& in) {
    return host_alias{text(in, "ip"), texts(in, "hostnames")};
  });
  out.readiness_gates =
    each(spec, "readinessGates", [](const json& in) { return text(in, "conditionType"); });
  out.pull_secrets =
    each(spec, "imagePullSecrets", [](const json& in) { return text(in, "name"); });
  out.requests = read_amounts(member(member(spec, "resources"), "requests"));
  out.limits = read_amounts(member(member(spec, "resources"), "limits"));
  out.overhead = read_amounts(member(spec, "overhead"));
  read_dns(spec, out);
  read_pod_security(member(spec, "securityContext"), out);
  read_placement(spec, out);
}

} // namespace

const container* pod::find(std::string_view name) const {
  for (const auto* list : {&init, &containers, &ephemeral})
    for (const auto& c : *list)
      if (c.name == name)
        return &c;
  return nullptr;
}

result<pod> read_pod(const api::object& of) {
  try {
    pod out;
    out.meta = of.meta;
    OR_RETURN(auto spec, codec::read_json(api::peek_raw(*of.body, {"spec"}).value_or("{}")));
    read_spec(spec, out);
    out.is_static = of.meta.annotations.contains("kubernetes.io/config.mirror");
    return out;
  } catch (const json::exception& e) {
    return failure{reason::invalid, "read pod " + of.meta.name + ": " + e.what()};
  }
}

pod as_allocated(pod p, const api::object& of) {
  if (!api::peek_raw(*of.body, {"status", "startTime"}))
    return p;
  auto status = json::parse(api::peek_raw(*of.body, {"status"}).value_or(""), nullptr, false);
  auto take = [](const json& said, amounts& to) {
    auto from = read_amounts(said);
    to.cpu_milli = from.cpu_milli;
    to.memory_bytes = from.memory_bytes;
  };
  auto take_all = [&](const char* list, std::vector<container>& all) {
    for (const auto& one : member(status, list))
      for (auto& c : all)
        if (one.contains("resources") && text(one, "name") == c.name) {
          take(member(one, "allocatedResources"), c.requests);
          take(member(member(one, "resources"), "limits"), c.limits);
        }
  };
  take_all("initContainerStatuses", p.init);
  take_all("containerStatuses", p.containers);
  if (const auto& own = member(status, "resources"); !own.is_null()) {
    take(member(own, "requests"), p.requests);
    take(member(own, "limits"), p.limits);
  }
  return p;
}

namespace {

pull_policy usual_pull(std::string_view image) {
  if (image.find('@') != std::string_view::npos)
    return pull_policy::if_not_present;
  auto name = image.substr(image.rfind('/') + 1);
  auto colon = name.find(':');
  auto tag = colon == std::string_view::npos ? "latest" : name.substr(colon + 1);
  return tag == "latest" ? pull_policy::always : pull_policy::if_not_present;
}

bool anything_in(const amounts& a) { return a.cpu_milli + a.memory_bytes != 0; }

/// Limits for both, and no request below them. (A limit alone is its own request.)
bool is_guaranteed(const amounts& requests, const amounts& limits) {
  return limits.cpu_milli != 0 && limits.memory_bytes != 0
         && (requests.cpu_milli == 0 || requests.cpu_milli == limits.cpu_milli)
         && (requests.memory_bytes == 0 || requests.memory_bytes == limits.memory_bytes);
}

} // namespace

qos qos_of(const pod& p) {
  if (anything_in(p.requests) || anything_in(p.limits)) // what is said of the whole decides alone
    return is_guaranteed(p.requests, p.limits) ? qos::guaranteed : qos::burstable;
  auto guaranteed = true;
  auto anything = false;
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list) {
      anything = anything || anything_in(c.requests) || anything_in(c.limits);
      guaranteed = guaranteed && is_guaranteed(c.requests, c.limits);
    }
  return !anything ? qos::best_effort : guaranteed ? qos::guaranteed : qos::burstable;
}

std::string_view to_string(qos class_) {
  switch (class_) {
  case qos::guaranteed: return "Guaranteed";
  case qos::burstable: return "Burstable";
  default: return "BestEffort";
  }
}

pull_policy effective_pull(const container& c) { return c.pull.value_or(usual_pull(c.image)); }
pull_policy effective_pull(const volume& v) { return v.pull.value_or(usual_pull(v.image)); }

} // namespace troupe::kubelet

// Who the processes of a container are, and what they are kept from.
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/pod/paths.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace {

const std::vector<std::string> masked = {
  "/proc/asound",        "/proc/acpi",       "/proc/kcore",       "/proc/keys",
  "/proc/latency_stats", "/proc/timer_list", "/proc/timer_stats", "/proc/sched_debug",
  "/proc/scsi",          "/sys/firmware",    "/proc/interrupts",  "/sys/devices/virtual/powercap"};
const std::vector<std::string> read_only = {"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys",
                                            "/proc/sysrq-trigger"};

/// Those that reach nothing beyond their pod.
const std::vector<std::string> safe_sysctls = {
  "kernel.shm_rmid_forced",           "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_local_reserved_ports", "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",        "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",     "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",      "net.ipv4.tcp_rmem",
  "net.ipv4.tcp_syncookies",          "net.ipv4.tcp_wmem"};

result<runtime::seccomp> seccomp_of(const pod& p, const container& c, const node_facts& node) {
  const auto& from = c.security.seccomp.type.empty() ? p.security.seccomp : c.security.seccomp;
  if (c.security.privileged || from.type.empty() || from.type == "Unconfined")
    return runtime::seccomp{};
  if (from.type != "Localhost")
    return runtime::seccomp{runtime::seccomp::profile::runtime_default, {}};
  // A slash in front leads nowhere else: the path is appended to the folder of profiles.
  auto start = std::min(from.path.find_first_not_of('/'), from.path.size());
  CHECK_RETURN(check_below("seccompProfile.localhostProfile", from.path.substr(start)));
  return runtime::seccomp{runtime::seccomp::profile::localhost,
                          node.seccomp_root + "/" + from.path};
}

const security_profile& apparmor_profile(const pod& p, const container& c) {
  return c.security.apparmor.type.empty() ? p.security.apparmor : c.security.apparmor;
}

runtime::apparmor apparmor_of(const pod& p, const container& c) {
  using profile = runtime::apparmor::profile;
  const auto& from = apparmor_profile(p, c);
  if (c.security.privileged || from.type.empty())
    return {};
  return {from.type == "Localhost"    ? profile::localhost
          : from.type == "Unconfined" ? profile::unconfined
                                      : profile::runtime_default,
          from.path};
}

/// What must not be root is not. Of a user's name nobody knows the number before it runs.
result<void> check_not_root(const pod& p, const container& c, const runtime::image& image,
                            std::optional<std::int64_t> user) {
  auto bad = [](std::string message) {
    return failure{.reason = reason::invalid, .message = std::move(message)};
  };
  if (!c.security.run_as_non_root.value_or(p.security.run_as_non_root.value_or(false)))
    return {};
  if (user == 0)
    return bad("container's runAsUser breaks non-root policy (pod: \"" + p.meta.name + "_"
               + p.meta.ns + "(" + p.meta.uid + ")\", container: " + c.name + ")");
  if (!user && !image.user_name.empty())
    return bad("container has runAsNonRoot and image has non-numeric user (" + image.user_name
               + "), cannot verify user is non-root");
  if (!user && image.user.value_or(0) == 0)
    return bad("container has runAsNonRoot and image will run as root");
  return {};
}

bool matches(const std::string& name, const std::string& pattern) {
  return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1))
                                : name == pattern;
}

/// Names with slashes are the same ones: net/ipv4/ip_forward.
std::string dotted(std::string name) {
  if (auto first = name.find_first_of("./"); first != std::string::npos && name[first] == '/')
    for (auto& c : name)
      c = c == '/' ? '.' : c == '.' ? '/' : c;
  return name;
}

} // namespace

runtime::namespaces namespaces_of(const pod& p) {
  using runtime::namespace_mode;
  return {.network = p.host_network ? namespace_mode::node : namespace_mode::pod,
          .pid = p.host_pid     ? namespace_mode::node
                 : p.shared_pid ? namespace_mode::pod
                                : namespace_mode::container,
          .ipc = p.host_ipc ? namespace_mode::node : namespace_mode::pod};
}

std::vector<std::int64_t> groups_of(const pod& p) {
  auto out = p.supplemental_groups;
  if (p.fs_group)
    out.push_back(*p.fs_group);
  return out;
}

result<runtime::security> security_of(const pod& p, const container& c, const runtime::image& image,
                                      const node_facts& node) {
  const auto& own = c.security;
  const auto& pods = p.security;
  runtime::security out;
  out.add_capabilities = own.add;
  out.drop_capabilities = own.drop;
  out.privileged = own.privileged;
  out.read_only_root = own.read_only_root;
  out.no_new_privileges = own.allow_escalation == false;
  out.run_as_user = own.run_as_user ? own.run_as_user : pods.run_as_user;
  out.run_as_group = own.run_as_group ? own.run_as_group : pods.run_as_group;
  CHECK_RETURN(check_not_root(p, c, image, out.run_as_user));
  // A group alone is refused by runtimes: the user is the image's, by number or by name.
  if (out.run_as_group && !out.run_as_user) {
    if (image.user_name.empty())
      out.run_as_user = image.user.value_or(0);
    else
      out.run_as_user_name = image.user_name;
  }
  out.groups = groups_of(p);
  out.only_these_groups = p.only_these_groups;
  OR_RETURN(out.seccomp, seccomp_of(p, c, node));
  out.apparmor = apparmor_of(p, c);
  out.se_linux = own.se_linux == runtime::se_linux{} ? pods.se_linux : own.se_linux;
  out.namespaces = namespaces_of(p);
  if (own.unmasked_proc && !own.privileged && !p.own_users)
    return failure{reason::invalid, "procMount Unmasked would open the node's /proc to the "
                                    "container: set hostUsers to false, or remove procMount"};
  if (!own.privileged && !own.unmasked_proc) {
    out.masked_paths = masked;
    out.readonly_paths = read_only;
  }
  return out;
}

bool takes_own_port(const pod& p, const container_port& port, const node_facts& node) {
  return !p.host_network && port.protocol == "TCP"
         && std::ranges::count(node.own_ports, port.host_port) != 0;
}

std::optional<waiting> forbidden(const pod& p, const node_facts& node) {
  // Plans and statuses cost the square of this, and all containers are stopped at once.
  constexpr std::size_t most_containers = 500;
  if (auto count = p.init.size() + p.containers.size(); count > most_containers)
    return waiting{"TooManyContainers", "the pod has " + std::to_string(count)
                                          + " containers, and a node runs at most "
                                          + std::to_string(most_containers)
                                          + " in one pod: split it into several pods"};
  for (const auto& [name, value] : p.sysctls) {
    auto allowed = [&, plain = dotted(name)](const auto& one) { return matches(plain, one); };
    auto in = [&](const auto& list) { return std::any_of(list.begin(), list.end(), allowed); };
    if (!in(safe_sysctls) && !in(node.allowed_sysctls))
      return waiting{"SysctlForbidden", "forbidden sysctl: \"" + name + "\" not allowlisted"};
    if (p.host_network && dotted(name).starts_with("net."))
      return waiting{"SysctlForbidden",
                     "forbidden sysctl: \"" + name + "\" not allowed with host net enabled"};
    if (p.host_ipc && !dotted(name).starts_with("net."))
      return waiting{"SysctlForbidden",
                     "forbidden sysctl: \"" + name + "\" not allowed with host ipc enabled"};
  }
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list)
      if (const auto& profile = apparmor_profile(p, c);
          !node.apparmor && !profile.type.empty() && profile.type != "Unconfined")
        return waiting{"AppArmor", "Cannot enforce AppArmor: AppArmor is not enabled on the host"};
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list)
      for (const auto& port : c.ports)
        if (takes_own_port(p, port, node))
          return waiting{"HostPortReserved",
                         "hostPort " + std::to_string(port.host_port)
                           + " is where this node serves the cluster itself: choose another"};
  return std::nullopt;
}

} // namespace troupe::kubelet

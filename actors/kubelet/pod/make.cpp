#include "actors/kubelet/pod/make.hpp"

#include "actors/kubelet/node/status.hpp"
#include "actors/kubelet/pod/addresses.hpp"
#include "actors/kubelet/pod/huge_pages.hpp"
#include "config/base/dns_names.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

namespace troupe::kubelet {

namespace {

constexpr std::size_t longest_hostname = 63;
constexpr std::size_t longest_file_name = 255;

void append_new(std::vector<std::string>& to, const std::vector<std::string>& more) {
  std::set<std::string> there(to.begin(), to.end());
  for (const auto& one : more)
    if (there.insert(one).second)
      to.push_back(one);
}

/// In a network of its own a pod cannot reach the machine's loopback interface. If that leaves no
/// server, the node's DNS passes its queries on.
runtime::dns_config machine_dns(const pod& p, const node_facts& node) {
  auto out = node.own_dns_now ? node.own_dns_now() : node.own_dns;
  if (p.host_network)
    return out;
  std::erase_if(out.servers, [](const std::string& one) {
    return one.starts_with("127.") || one == "::1" || one == "0.0.0.0";
  });
  if (out.servers.empty() && p.dns_servers.empty() && !node.cluster_dns.empty())
    out.servers = {node.cluster_dns};
  return out;
}

runtime::dns_config cluster_dns(const pod& p, const node_facts& node) {
  const auto& domain = node.cluster_domain;
  runtime::dns_config out{
    {node.cluster_dns}, {p.meta.ns + ".svc." + domain, "svc." + domain, domain}, {"ndots:5"}};
  append_new(out.searches, machine_dns(p, node).searches);
  return out;
}

runtime::dns_config dns_of(const pod& p, const node_facts& node) {
  runtime::dns_config out;
  auto cluster = p.dns_policy == "ClusterFirstWithHostNet"
                 || (p.dns_policy == "ClusterFirst" && !p.host_network);
  if (p.dns_policy == "None")
    out = {};
  else if (cluster && !node.cluster_dns.empty())
    out = cluster_dns(p, node);
  else
    out = machine_dns(p, node);
  append_new(out.servers, p.dns_servers);
  append_new(out.searches, p.dns_searches);
  std::map<std::string_view, const dns_option*> last; // of each name
  for (const auto& option : p.dns_options)
    last[option.name] = &option;
  std::erase_if(out.options,
                [&](std::string_view old) { return last.contains(old.substr(0, old.find(':'))); });
  for (const auto& option : p.dns_options)
    if (last.at(option.name) == &option)
      out.options.push_back(option.value ? option.name + ":" + *option.value : option.name);
  return out;
}

runtime::protocol protocol_of(const std::string& text) {
  return text == "UDP"    ? runtime::protocol::udp
         : text == "SCTP" ? runtime::protocol::sctp
                          : runtime::protocol::tcp;
}

runtime::string_map labels_of(const pod& p) {
  runtime::string_map out(p.meta.labels.begin(), p.meta.labels.end());
  out[runtime::label::pod_name] = p.meta.name;
  out[runtime::label::pod_namespace] = p.meta.ns;
  out[runtime::label::pod_uid] = p.meta.uid;
  return out;
}

} // namespace

std::string log_directory(const pod& p, const node_facts& node) {
  const auto room = longest_file_name - p.meta.ns.size() - p.meta.uid.size() - 2;
  return node.log_root + "/" + p.meta.ns + "_" + fitted_name(p.meta.name, room) + "_" + p.meta.uid;
}

std::string log_link(const pod& p, const std::string& container, const std::string& id) {
  const auto rest = "_" + p.meta.ns + "_" + container + "-" + id + ".log";
  return fitted_name(p.meta.name, longest_file_name - std::min<std::size_t>(rest.size(), 230))
         + rest;
}

std::string pod_directory(const pod& p, const node_facts& node) {
  return node.pods_root + "/" + p.meta.uid;
}

std::string volume_directory(const pod& p, const volume& v, const node_facts& node) {
  if (v.source == "hostPath" || v.source == "image")
    return v.host_path;
  return pod_directory(p, node) + "/volumes/" + v.name;
}

std::string message_file(const pod& p, const std::string& container, std::uint32_t attempt,
                         const node_facts& node) {
  return pod_directory(p, node) + "/containers/" + container + "/" + std::to_string(attempt);
}

namespace {

/// The groups from the one of all pods down to the pod's own.
std::vector<std::string> groups_down_to(const pod& p, const node_facts& node) {
  std::vector<std::string> out = {node.cgroup_root + "/kubepods"};
  if (auto class_ = qos_of(p); class_ != qos::guaranteed)
    out.push_back(out.back() + (class_ == qos::burstable ? "/burstable" : "/besteffort"));
  out.push_back(out.back() + "/pod" + p.meta.uid);
  if (node.systemd)
    for (auto& one : out)
      one = slice_of(one);
  return out;
}

/// Microseconds per 100 ms; 0: no limit.
std::int64_t quota_for(std::int64_t cpu_milli) {
  return cpu_milli == 0 ? 0 : std::max<std::int64_t>(cpu_milli * 100, 1000);
}

/// The name under which the cluster's DNS knows the pod; empty: none.
std::string full_hostname_of(const pod& p, const node_facts& node) {
  if (p.subdomain.empty() || !p.hostname_override.empty())
    return {};
  return hostname_of(p, node) + "." + p.subdomain + "." + p.meta.ns + ".svc." + node.cluster_domain;
}

std::int64_t shares_for(std::int64_t cpu_milli) {
  return std::clamp<std::int64_t>(cpu_milli * 1024 / 1000, 2, 262144);
}

} // namespace

std::string slice_of(const std::string& group) {
  std::string out;
  std::string name;
  for (const auto& part : std::filesystem::path(group).relative_path()) {
    auto escaped = part.string();
    std::replace(escaped.begin(), escaped.end(), '-', '_');
    name += (name.empty() ? "" : "-") + escaped;
    out += "/" + name + ".slice";
  }
  return out;
}

std::string cgroup_of(const pod& p, const node_facts& node) {
  return groups_down_to(p, node).back();
}

std::vector<runtime::group_to_limit> limits_of(const pod& p, const node_facts& node) {
  auto groups = groups_down_to(p, node);
  std::vector<runtime::group_to_limit> out;
  if (node.allocatable.cpu_milli != 0)
    out.push_back({.path = groups.front(), .cpu_shares = shares_for(node.allocatable.cpu_milli)});
  auto class_ = qos_of(p);
  auto asks = requests_of(p);
  auto limit = [&](auto part) {
    return p.limits.*part == 0 ? 0 : p.limits.*part + p.overhead.*part;
  };
  out.push_back({.path = groups.back(),
                 .cpu_shares = shares_for(asks.cpu_milli),
                 .cpu_quota = quota_for(limit(&amounts::cpu_milli)),
                 .memory_bytes = limit(&amounts::memory_bytes),
                 .huge_pages = page_limits(asks, {}, node)});
  if (class_ == qos::best_effort)
    out.push_back({.path = groups[1], .cpu_shares = shares_for(0)});
  else if (class_ == qos::burstable) // after the pod's own
    out.push_back({.path = groups[1], .sum_of_parts = true});
  return out;
}

runtime::remains remains_of_orphan(const std::string& uid, const node_facts& node) {
  runtime::remains out{.directories = {node.pods_root + "/" + uid}, .logs = {node.log_root, uid}};
  for (const auto* class_ : {"", "/burstable", "/besteffort"}) {
    auto group = node.cgroup_root + "/kubepods" + class_ + "/pod" + uid;
    out.cgroups.push_back(node.systemd ? slice_of(group) : group);
  }
  return out;
}

std::string hostname_of(const pod& p, const node_facts& node) {
  if (p.host_network)
    return node.name;
  if (!p.hostname_override.empty())
    return p.hostname_override;
  auto out = (p.hostname.empty() ? p.meta.name : p.hostname).substr(0, longest_hostname);
  while (!out.empty() && (out.back() == '-' || out.back() == '.'))
    out.pop_back();
  return out;
}

bool has_own_hosts(const pod& p) { return !p.host_network || !p.aliases.empty(); }

std::string hosts_text(const pod& p, const node_facts& node,
                       const std::vector<std::string>& addresses) {
  std::string out = "# Kubernetes-managed hosts file.\n"
                    "127.0.0.1\tlocalhost\n"
                    "::1\tlocalhost ip6-localhost ip6-loopback\n"
                    "fe00::0\tip6-localnet\n"
                    "fe00::0\tip6-mcastprefix\n"
                    "fe00::1\tip6-allnodes\n"
                    "fe00::2\tip6-allrouters\n";
  auto name = hostname_of(p, node);
  auto full = full_hostname_of(p, node);
  full += full.empty() ? "" : "\t";
  for (const auto& address : pod_addresses(addresses, node.address))
    out += address + "\t" + full + name + "\n";
  if (p.host_network) // below what the node's own file says
    out.clear();
  if (!p.aliases.empty())
    out += "\n# Entries added by HostAliases.\n";
  for (const auto& alias : p.aliases) {
    out += alias.ip;
    for (const auto& one : alias.names)
      out += "\t" + one;
    out += "\n";
  }
  return out;
}

runtime::sandbox_config make_sandbox(const pod& p, const node_facts& node, std::uint32_t attempt) {
  runtime::sandbox_config out;
  out.pod = {p.meta.name, p.meta.ns, p.meta.uid};
  out.attempt = attempt;
  auto full = p.full_hostname ? full_hostname_of(p, node) : std::string();
  out.hostname = !full.empty() && full.size() <= longest_hostname + 1 ? full : hostname_of(p, node);
  out.log_directory = log_directory(p, node);
  out.dns = dns_of(p, node);
  if (!p.host_network)
    for (const auto* list : {&p.init, &p.containers})
      for (const auto& c : *list)
        for (const auto& port : c.ports)
          if (port.host_port != 0 && !takes_own_port(p, port, node)) // of a pod admitted earlier
            out.ports.push_back(
              {protocol_of(port.protocol), port.number, port.host_port, port.host_ip});
  out.labels = labels_of(p);
  out.annotations = {p.meta.annotations.begin(), p.meta.annotations.end()};
  out.cgroup_parent = cgroup_of(p, node);
  if (node.systemd) // which finds a slice by its name alone
    out.cgroup_parent.erase(0, out.cgroup_parent.rfind('/') + 1);
  out.sysctls = {p.sysctls.begin(), p.sysctls.end()};
  out.namespaces = namespaces_of(p);
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list)
      out.privileged = out.privileged || c.security.privileged;
  out.run_as_user = p.security.run_as_user;
  out.run_as_group = p.security.run_as_user ? p.security.run_as_group : std::nullopt;
  out.groups = groups_of(p);
  out.seccomp = {runtime::seccomp::profile::runtime_default, {}};
  out.se_linux = p.security.se_linux;
  out.only_these_groups = p.only_these_groups;
  out.own_users = p.own_users;
  return out;
}

runtime::resources resources_of(const pod& p, const container& c, std::uint64_t node_memory) {
  runtime::resources out;
  auto request = c.requests.cpu_milli != 0 ? c.requests.cpu_milli : c.limits.cpu_milli;
  out.cpu_shares = shares_for(request);
  // The pod's limits hold in any case; this way a program sees them in its own group.
  out.cpu_quota = quota_for(c.limits.cpu_milli != 0 ? c.limits.cpu_milli : p.limits.cpu_milli);
  out.cpu_period = out.cpu_quota != 0 ? 100000 : 0;
  out.memory_bytes = c.limits.memory_bytes != 0 ? c.limits.memory_bytes : p.limits.memory_bytes;
  switch (qos_of(p)) {
  case qos::guaranteed: out.oom_score_adj = -997; break;
  case qos::best_effort: out.oom_score_adj = 1000; break;
  default: // the less it asked for, the sooner it goes
    auto share = node_memory == 0
                   ? std::int64_t{0}
                   : static_cast<std::int64_t>(1000.0 * static_cast<double>(c.requests.memory_bytes)
                                               / static_cast<double>(node_memory));
    out.oom_score_adj = std::clamp<std::int64_t>(1000 - share, 3, 999);
  }
  return out;
}

namespace {

/// Adds its variables, and all that is expanded with them.
result<void> add_expanded(const container_inputs& in, allowance& room, made_container& to) {
  surroundings around{in.node.name, in.node.address, pod_addresses(in.addresses, in.node.address),
                      in.node.allocatable, in.node.second_address};
  if (in.p.host_network)
    around.addresses = host_addresses(in.node.address, in.node.second_address);
  OR_RETURN(auto env, environment_of(in.p, in.c, in.known, in.services, around, room));
  const expansion expand{.own = env, .room = room};
  for (const auto& word : in.c.command) {
    OR_RETURN(to.config.command.emplace_back(), expand.of(word, "command"));
  }
  for (const auto& word : in.c.args) {
    OR_RETURN(to.config.args.emplace_back(), expand.of(word, "args"));
  }
  to.config.env = env.all();
  return add_mounts(in, env, room, to);
}

/// What the pod says once and each of its containers repeats.
result<void> count_repeated(const runtime::container_config& of, allowance& room) {
  for (const auto& [key, value] : of.labels)
    CHECK_RETURN(room.take(key.size() + value.size(), "the pod's labels"));
  const auto& s = of.security;
  return room.take(s.groups.size() * sizeof(std::int64_t) + s.seccomp.path.size()
                     + s.apparmor.path.size() + s.se_linux.user.size() + s.se_linux.role.size()
                     + s.se_linux.type.size() + s.se_linux.level.size(),
                   "securityContext");
}

} // namespace

result<made_container> make_container(const container_inputs& in, allowance& room) {
  made_container made;
  CHECK_RETURN(add_expanded(in, room, made));
  auto& out = made.config;
  out.name = in.c.name;
  out.attempt = in.attempt;
  out.image = in.image.id;
  out.working_dir = in.c.working_dir;
  OR_RETURN(out.security, security_of(in.p, in.c, in.image, in.node));
  out.labels = labels_of(in.p);
  out.labels[runtime::label::container_name] = in.c.name;
  out.annotations = {
    {runtime::label::container_hash, in.c.hash},
    {runtime::label::restart_count, std::to_string(in.attempt)},
    {runtime::label::grace_period,
     std::to_string(std::chrono::duration_cast<std::chrono::seconds>(in.p.grace).count())}};
  out.log_path = in.c.name + "/" + std::to_string(in.attempt) + ".log";
  out.input = in.c.input;
  out.input_once = in.c.input_once;
  out.tty = in.c.tty;
  out.resources = resources_of(in.p, in.c, in.node.memory_bytes);
  out.resources.huge_pages = page_limits(in.c.limits, in.p.limits, in.node);
  out.ends = !is_sidecar(in.c)
             && std::any_of(in.p.init.begin(), in.p.init.end(),
                            [&](const auto& one) { return one.name == in.c.name; });
  CHECK_RETURN(count_repeated(out, room));
  return made;
}

bool is_plain(const volume& v) { return v.source == "emptyDir" || v.source == "hostPath"; }

result<void> check_image_name(std::string_view image) {
  auto bad = [&] {
    return failure{.reason = reason::invalid,
                   .message = "Failed to apply default image tag \"" + std::string(image)
                              + "\": couldn't parse image name: invalid reference format"};
  };
  if (image.empty() || image.front() == '/' || image.back() == '/' || image.back() == ':')
    return bad();
  auto name = image.substr(0, image.find('@'));
  auto slash = name.rfind('/');
  auto colon = name.find(':', slash == std::string_view::npos ? 0 : slash);
  auto path = name.substr(0, colon);
  auto tag = colon == std::string_view::npos ? std::string_view("latest") : name.substr(colon + 1);
  auto tag_ok = std::all_of(tag.begin(), tag.end(), [](unsigned char c) {
    return std::isalnum(c) || c == '_' || c == '.' || c == '-';
  });
  // Upper case may stand in a registry's name only, before the first slash.
  auto first = path.find('/');
  auto repository = first == std::string_view::npos ? path : path.substr(first + 1);
  auto path_ok = std::all_of(repository.begin(), repository.end(), [](unsigned char c) {
    return std::islower(c) || std::isdigit(c) || c == '/' || c == '_' || c == '.' || c == '-';
  });
  auto host_ok = std::all_of(path.begin(), path.end(), [](unsigned char c) {
    return std::isalnum(c) || c == '/' || c == '_' || c == '.' || c == '-' || c == ':';
  });
  if (!tag_ok || !path_ok || !host_ok || path.empty() || path.find("//") != std::string_view::npos)
    return bad();
  return {};
}

} // namespace troupe::kubelet

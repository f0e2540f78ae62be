// What the runtime is asked for: a pod's spec as configurations of its sandbox and containers.
#pragma once

#include "actors/kubelet/pod/environment.hpp"
#include "actors/kubelet/pod/plan.hpp"
#include "actors/kubelet/pod/view.hpp"
#include "runtime/base/types.hpp"
#include "runtime/host/machine.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe::kubelet {

/// What of the node goes into every pod.
struct node_facts {
  std::string name;
  std::string address;
  std::string log_root;     // .../pods: one directory per pod below
  std::string pods_root;    // one directory per pod, by uid: volumes, its hosts file
  std::string cgroup_root;  // "/troupe/c/n"; empty: the top
  bool systemd = false;     // it owns the control groups: they are slices
  std::string seccomp_root; // where a Localhost profile's path begins
  bool apparmor = false;
  std::vector<std::string> allowed_sysctls; // beside the safe ones: names, or a beginning and *
  std::string cluster_dns;                  // empty: pods use the node's
  std::string cluster_domain = "cluster.local";
  runtime::dns_config own_dns; // the node's resolv.conf at its start
  std::function<runtime::dns_config()> own_dns_now; // null: it does not change
  std::uint64_t memory_bytes = 0;
  amounts allocatable;
  std::vector<std::int64_t> page_sizes; // bytes of each kind of huge pages that the machine knows
  std::vector<std::uint16_t> own_ports; // TCP ports of Troupe on this machine: for no hostPort
  std::string second_address{};         // dual stack: of the other family
};

std::string log_directory(const pod& p, const node_facts& node);
/// The name of a container's log for collectors.
std::string log_link(const pod& p, const std::string& container, const std::string& id);
std::string pod_directory(const pod& p, const node_facts& node);
std::string volume_directory(const pod& p, const volume& v, const node_facts& node);
/// Where a container leaves its termination message, as the node sees it.
std::string message_file(const pod& p, const std::string& container, std::uint32_t attempt,
                         const node_facts& node);
std::string cgroup_of(const pod& p, const node_facts& node);
/// A group as systemd nests it: /a/b is /a.slice/a-b.slice.
std::string slice_of(const std::string& group);
/// What of the processor the pod's group gets, and those above it.
std::vector<runtime::group_to_limit> limits_of(const pod& p, const node_facts& node);
/// All that a pod may have left of which only the uid is known.
runtime::remains remains_of_orphan(const std::string& uid, const node_facts& node);
/// At most 63 characters: longer names are cut.
std::string hostname_of(const pod& p, const node_facts& node);
/// Whether the pod's /etc/hosts is not just the node's.
bool has_own_hosts(const pod& p);
std::string hosts_text(const pod& p, const node_facts& node,
                       const std::vector<std::string>& addresses);

runtime::sandbox_config make_sandbox(const pod& p, const node_facts& node, std::uint32_t attempt);

struct container_inputs {
  const pod& p;
  const container& c;
  const node_facts& node;
  std::uint32_t attempt = 0;
  const runtime::image& image;
  const references& known;
  const std::vector<service>& services;
  const std::vector<std::string>& addresses; // the sandbox's
};
/// A container as the runtime is told of it.
struct made_container {
  runtime::container_config config;
  std::vector<runtime::subpath_to_mount> subpaths; // parts of volumes, to be bound before
};
/// Fails with the message of a CreateContainerConfigError, also when `room` ends.
result<made_container> make_container(const container_inputs& in, allowance& room);

/// mounts.cpp: fills in `to.config.mounts` and `to.subpaths`.
result<void> add_mounts(const container_inputs& in, const scope& env, allowance& room,
                        made_container& to);

/// security.cpp
runtime::namespaces namespaces_of(const pod& p);
std::vector<std::int64_t> groups_of(const pod& p);
/// Fails when the processes would be root although they must not, would see an unmasked /proc as
/// users of the node, or the seccomp profile lies outside of the node's folder of profiles.
result<runtime::security> security_of(const pod& p, const container& c, const runtime::image& image,
                                      const node_facts& node);
/// Whether the port's hostPort would divert the connections of the kubelet or of a master.
bool takes_own_port(const pod& p, const container_port& port, const node_facts& node);
/// Why this node must not run the pod: an unsafe sysctl, a profile that nobody would enforce, a
/// hostPort that is the cluster's own.
std::optional<waiting> forbidden(const pod& p, const node_facts& node);

/// Limits and weights of a container.
runtime::resources resources_of(const pod& p, const container& c, std::uint64_t node_memory);

/// Volumes of this kind need nothing but a directory or a path of the node, and may be written to.
bool is_plain(const volume& v);

/// The reference as a runtime wants it; a failure is an InvalidImageName.
result<void> check_image_name(std::string_view image);

} // namespace troupe::kubelet

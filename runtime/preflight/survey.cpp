#include "runtime/preflight/survey.hpp"

#include "runtime/host/cgroup.hpp"
#include "runtime/host/cni_folder.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/process.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <linux/magic.h>
#include <netdb.h>
#include <sstream>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/timex.h>
#include <unistd.h>

namespace troupe::preflight {
namespace {

namespace fs = std::filesystem;
using runtime::descriptor;
using runtime::text_of;

constexpr duration program_limit = 10s;

bool is_there(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

bool is_read_only(const char* path) {
  struct statvfs found {};
  return statvfs(path, &found) == 0 && (found.f_flag & ST_RDONLY) != 0;
}

std::string search_path() {
  const char* path = std::getenv("PATH");
  return path != nullptr ? path : "/bin:/usr/bin";
}

/// `folders` has colons between them, as PATH has.
bool is_installed(const std::string& program, const std::string& folders) {
  std::istringstream in{folders};
  for (std::string folder; std::getline(in, folder, ':');)
    if (access((fs::path{folder} / program).c_str(), X_OK) == 0)
      return true;
  return false;
}

/// None: it did not end well.
std::optional<std::string> output_of(const std::vector<std::string>& command) {
  const descriptor output{memfd_create("output", MFD_CLOEXEC)};
  const auto path = "/proc/self/fd/" + std::to_string(output.get());
  auto child = runtime::process::start(command, path);
  if (!child || child->wait(program_limit) != 0)
    return {};
  return text_of(path);
}

std::vector<std::string> missing_programs(const needs& wanted) {
  std::vector<std::string> out;
  for (const char* name :
       {"containerd", "containerd-shim-runc-v2", "ctr", wanted.oci_runtime.c_str()})
    if (!is_installed(name, search_path()))
      out.emplace_back(name);
  if (!wanted.pod_network)
    return out;
  const auto folder = runtime::cni_folder(wanted.cni_folders);
  for (const std::string name : {"bridge", "host-local", "loopback", "portmap"})
    if (!is_installed(name, folder))
      out.push_back("the CNI plugin " + name);
  return out;
}

/// In a file without a name; none where the file system has no such files.
std::optional<duration> time_sync(const fs::path& dir) {
  const descriptor file{open(dir.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600)};
  const std::string block(4096, 'x');
  std::array<duration, 9> times{};
  for (auto& took : times) {
    const auto began = std::chrono::steady_clock::now();
    if (!file || write(file.get(), block.data(), block.size()) < 0 || fdatasync(file.get()) != 0)
      return {};
    took = std::chrono::steady_clock::now() - began;
  }
  std::ranges::sort(times);
  return times[times.size() / 2];
}

file_system kind_of(const struct statfs& found) {
  switch (found.f_type) {
  case TMPFS_MAGIC:
  case RAMFS_MAGIC: return file_system::memory;
  case NFS_SUPER_MAGIC:
  case CIFS_SUPER_MAGIC:
  case SMB2_SUPER_MAGIC:
  case CEPH_SUPER_MAGIC: return file_system::network;
  case OVERLAYFS_SUPER_MAGIC: return file_system::overlay;
  default: return file_system::local;
  }
}

disk_facts survey_disk(fs::path dir, bool timed) {
  while (!is_there(dir) && dir.has_relative_path())
    dir = dir.parent_path();
  dir /= "."; // fails where a file is in the way
  struct statfs found {};
  if (access(dir.c_str(), W_OK) != 0 || statfs(dir.c_str(), &found) != 0)
    return {.error = errno};
  return {.kind = kind_of(found),
          .bytes = found.f_blocks * found.f_frsize,
          .free_bytes = found.f_bavail * found.f_frsize,
          .inodes = found.f_files,
          .free_inodes = found.f_ffree,
          .sync = timed ? time_sync(dir) : std::nullopt,
          .noexec = (found.f_flags & ST_NOEXEC) != 0};
}

void survey_cgroups(facts& into) {
  into.unified_cgroups = runtime::examine_machine().cgroups == runtime::cgroup_layout::unified;
  into.cgroups_read_only =
    is_read_only(into.unified_cgroups ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
  if (into.unified_cgroups) {
    // A container's top group has a type. While processes are in it, it cannot pass controllers on.
    const bool occupied =
      is_there("/sys/fs/cgroup/cgroup.type") && !text_of("/sys/fs/cgroup/cgroup.procs").empty();
    into.controllers = text_of(occupied ? "/sys/fs/cgroup/cgroup.subtree_control"
                                        : "/sys/fs/cgroup/cgroup.controllers");
    return;
  }
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator("/sys/fs/cgroup", ignored))
    if (is_there(entry.path() / "tasks"))
      into.controllers += entry.path().filename().string() + " ";
  into.controllers_beside = text_of("/sys/fs/cgroup/unified/cgroup.controllers");
}

void survey_network(facts& into) {
  constexpr const char* forwarding = "/proc/sys/net/ipv4/ip_forward";
  constexpr const char* legacy_tables = "/proc/net/ip_tables_names"; // only root reads it
  into.nft_chains = output_of({"nft", "list", "chains"});
  const bool no_legacy = into.root ? text_of(legacy_tables).empty() : !is_there(legacy_tables);
  into.legacy_rules = no_legacy ? std::string{} : output_of({"iptables-legacy-save"});
  into.lacks_iptables = !is_installed("iptables", search_path());
  into.forwards = text_of(forwarding).starts_with('1');
  into.sysctls_read_only = is_read_only(forwarding);
  into.bridge_filter =
    is_there("/proc/sys/net/bridge") || output_of({"/sbin/modprobe", "--dry-run", "br_netfilter"});
}

} // namespace

int try_to_bind(const listener& at) {
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (getaddrinfo(at.address.c_str(), std::to_string(at.port).c_str(), &hints, &found) != 0)
    return EADDRNOTAVAIL;
  const descriptor probe{socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const int on = 1; // as the servers do: connections that linger are not in their way
  const bool bound = probe && setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0
                     && bind(probe.get(), found->ai_addr, found->ai_addrlen) == 0;
  const int error = bound ? 0 : errno;
  freeaddrinfo(found);
  return error;
}

std::string survey_swaps() { return text_of("/proc/swaps"); }

facts glance(const needs& wanted) {
  facts out;
  out.root = geteuid() == 0;
  if (wanted.containers) {
    std::error_code ignored;
    if (wanted.runtime_socket.empty())
      out.missing_programs = missing_programs(wanted);
    else
      out.runtime_socket = fs::is_socket(wanted.runtime_socket, ignored);
    out.swaps = survey_swaps();
    out.selinux = text_of("/sys/fs/selinux/enforce");
    survey_cgroups(out);
  }
  out.now = std::chrono::system_clock::now();
  timex state{}; // no mode: it only reads
  out.clock_synchronized = adjtimex(&state) >= 0 && (state.status & STA_UNSYNC) == 0;
  out.disk = survey_disk(wanted.data_dir, false);
  return out;
}

facts survey(const needs& wanted) {
  auto out = glance(wanted);
  if (wanted.containers && wanted.runtime_socket.empty())
    out.containerd = output_of({"containerd", "--version"}).value_or("");
  if (wanted.pod_network)
    survey_network(out);
  if (long most = 0; std::istringstream{text_of("/proc/sys/fs/inotify/max_user_instances")} >> most)
    out.inotify_instances = most;
  out.listeners = wanted.listeners;
  for (auto& one : out.listeners)
    one.error = try_to_bind(one);
  if (wanted.store)
    out.disk = survey_disk(wanted.data_dir, true);
  return out;
}

} // namespace troupe::preflight

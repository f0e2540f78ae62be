#include "runtime/host/mounts.hpp"

#include "runtime/host/cgroup.hpp"

#include <cerrno>
#include <filesystem>
#include <sys/mount.h>

namespace troupe::runtime {

namespace {

result<void> mount_at(const char* source, const std::string& target, const char* type,
                      unsigned long flags, const char* options) {
  if (::mount(source, target.c_str(), type, flags, options) != 0)
    return system_failure("mount " + target, errno);
  return {};
}

result<void> make_mount_point(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error)
    return failure{reason::internal, "make " + path + ": " + error.message()};
  return {};
}

} // namespace

result<void> mount_node(const node_mounts& what) {
  // What the host mounts later still comes in; nothing goes out.
  CHECK_RETURN(mount_at("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr));
  if (what.own_proc)
    CHECK_RETURN(mount_at("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr));
  // Shims' sockets, runc's state, pinned network namespaces: gone with the node, as after a reboot.
  for (const auto* path : {"/run/containerd", "/run/netns", "/run/troupe"}) {
    CHECK_RETURN(make_mount_point(path));
    CHECK_RETURN(mount_at("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755,size=64m"));
  }
  // Network namespaces are bind mounts: this directory must let them through to shims.
  CHECK_RETURN(mount_at("none", "/run/netns", nullptr, MS_SHARED, nullptr));
  auto cni = what.data_dir + "/cni-cache";
  CHECK_RETURN(make_mount_point(cni));
  CHECK_RETURN(make_mount_point("/var/lib/cni"));
  CHECK_RETURN(mount_at(cni.c_str(), "/var/lib/cni", nullptr, MS_BIND, nullptr));
  // Where collectors of logs look, among the node's pods too.
  for (const auto* part : {"pods", "containers"}) {
    auto logs = what.data_dir + "/logs/" + part;
    auto shown = std::string("/var/log/") + part;
    CHECK_RETURN(make_mount_point(logs));
    CHECK_RETURN(make_mount_point(shown));
    CHECK_RETURN(mount_at(logs.c_str(), shown, nullptr, MS_BIND, nullptr));
  }
  // Where CSI drivers have their sockets, and mount for pods from within their own containers.
  auto kubelet = what.data_dir + "/kubelet";
  CHECK_RETURN(make_mount_point(kubelet));
  CHECK_RETURN(make_mount_point("/var/lib/kubelet"));
  CHECK_RETURN(mount_at(kubelet.c_str(), "/var/lib/kubelet", nullptr, MS_BIND, nullptr));
  CHECK_RETURN(mount_at("none", "/var/lib/kubelet", nullptr, MS_SHARED, nullptr));
  if (!what.hide_unified || examine_machine().cgroups != cgroup_layout::hybrid)
    return {};
  if (umount2("/sys/fs/cgroup/unified", MNT_DETACH) != 0)
    return system_failure("unmount /sys/fs/cgroup/unified", errno);
  // crun still makes directories there, which would stay on the host.
  return mount_at("tmpfs", "/sys/fs/cgroup/unified", "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755");
}

} // namespace troupe::runtime

#include "runtime/disks/quota.hpp"

#include "config/pki/key.hpp"
#include "runtime/host/files.hpp"

#include <fcntl.h>
#include <linux/dqblk_xfs.h>
#include <linux/fs.h>
#include <mutex>
#include <sys/ioctl.h>
#include <sys/quota.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace troupe::disks {
namespace {

/// Ours are the ids from here to twice as much: far from those that people and container runtimes
/// count up to.
constexpr std::uint32_t first_project = 1U << 30;
constexpr std::uint64_t quota_block = 1024; // bytes: the unit of limits

runtime::descriptor directory_at(const std::string& path) {
  return runtime::descriptor(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

/// On the file system of `in`. False: see errno.
bool ask_quota(const runtime::descriptor& in, unsigned command, std::uint32_t id, void* data) {
  auto what = QCMD(command, PRJQUOTA);
  if (syscall(SYS_quotactl_fd, in.get(), what, id, data) == 0)
    return true;
  struct stat file {};
  if (errno != ENOSYS || fstat(in.get(), &file) != 0)
    return false;
  auto device = "/dev/block/" + std::to_string(major(file.st_dev)) + ':'
                + std::to_string(minor(file.st_dev)); // before Linux 5.14
  return syscall(SYS_quotactl, what, device.c_str(), id, data) == 0;
}

bool enforces_projects(const runtime::descriptor& in) {
  fs_quota_stat state{};
  return ask_quota(in, Q_XGETQSTAT, 0, &state) && (state.qs_flags & FS_QUOTA_PDQ_ENFD) != 0;
}

/// 0: none.
std::uint32_t project_of(const runtime::descriptor& it) {
  fsxattr attributes{};
  return ioctl(it.get(), FS_IOC_FSGETXATTR, &attributes) == 0 ? attributes.fsx_projid : 0;
}

result<void> join_project(const std::string& path, std::uint32_t id) {
  auto it = directory_at(path);
  fsxattr attributes{};
  if (ioctl(it.get(), FS_IOC_FSGETXATTR, &attributes) != 0)
    return system_failure("read the quota project of " + path, errno);
  attributes.fsx_projid = id;
  attributes.fsx_xflags |= FS_XFLAG_PROJINHERIT;
  if (ioctl(it.get(), FS_IOC_FSSETXATTR, &attributes) != 0 || fsync(it.get()) != 0)
    return system_failure("give " + path + " a quota project", errno);
  return {};
}

result<dqblk> quota_of(const runtime::descriptor& in, std::uint32_t id) {
  dqblk out{};
  if (!ask_quota(in, Q_GETQUOTA, id, &out) && errno != ENOENT) // XFS knows no unused project
    return system_failure("read the quota of project " + std::to_string(id), errno);
  return out;
}

/// From a start that follows from the path: several nodes may share a file system.
result<std::uint32_t> unused_project(const runtime::descriptor& in, const std::string& place) {
  for (auto n = std::stoul(pki::sha256_hex(place).substr(0, 8), nullptr, 16);; ++n) {
    auto id = first_project + static_cast<std::uint32_t>(n % first_project);
    OR_RETURN(auto quota, quota_of(in, id));
    if (quota.dqb_curinodes == 0 && quota.dqb_bhardlimit == 0)
      return id;
  }
}

} // namespace

result<void> begin_project(const std::string& place) {
  static std::mutex choosing;
  auto it = directory_at(place);
  auto data = directory_at(place + "/data");
  if (!enforces_projects(it) || project_of(it) != 0 || project_of(directory_at(place + "/..")) != 0
      || !names_in(data).empty())
    return {};
  std::lock_guard alone(choosing);
  OR_RETURN(auto id, unused_project(it, place));
  CHECK_RETURN(join_project(place + "/data", id));
  return join_project(place, id); // last: it says that all is done
}

result<std::optional<project_use>> limit_project(const std::string& place, std::int64_t bytes) {
  auto it = directory_at(place);
  auto id = project_of(it);
  if (id / first_project != 1 || id == project_of(directory_at(place + "/.."))
      || !enforces_projects(it))
    return std::optional<project_use>{};
  OR_RETURN(auto now, quota_of(it, id));
  dqblk wanted{};
  wanted.dqb_valid = QIF_BLIMITS;
  wanted.dqb_bhardlimit = (static_cast<std::uint64_t>(bytes) + quota_block - 1) / quota_block;
  if (now.dqb_bhardlimit == 0 && now.dqb_curspace > static_cast<std::uint64_t>(bytes))
    wanted.dqb_bhardlimit = 0;
  // XFS rounds limits up to its blocks, of at most 64 KiB.
  auto is_set = now.dqb_bhardlimit >= wanted.dqb_bhardlimit
                && now.dqb_bhardlimit - wanted.dqb_bhardlimit < (bytes == 0 ? 1U : 64U);
  if (!is_set && !ask_quota(it, Q_SETQUOTA, id, &wanted))
    return system_failure("set the quota of " + place, errno);
  return std::optional{project_use{
    {static_cast<std::int64_t>(now.dqb_curspace), static_cast<std::int64_t>(now.dqb_curinodes)},
    wanted.dqb_bhardlimit != 0}};
}

} // namespace troupe::disks

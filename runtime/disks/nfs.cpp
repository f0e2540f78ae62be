#include "runtime/disks/parts.hpp"
#include "runtime/host/process.hpp"
#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <filesystem>
#include <sys/mount.h>

namespace troupe::disks {
namespace {

constexpr duration mount_limit = 2min;

/// By the mount table: whoever looks at the place itself waits for the server.
bool has_mount(const std::filesystem::path& at) {
  std::error_code error;
  auto above = std::filesystem::canonical(at.parent_path(), error);
  return !error
         && std::ranges::count(runtime::mounted_below(above), (above / at.filename()).string()) > 0;
}

} // namespace

result<void> mount_nfs(const csi::volume& what, const std::string& at) {
  if (has_mount(at))
    return {};
  CHECK_RETURN(runtime::make_directory({at, 0750}));
  std::string options = what.read_only ? "" : "rw,";
  for (const auto& option : what.mount_options)
    options += option + ',';
  options += what.read_only ? "ro,fg" : "fg"; // in the background it would only seem mounted
  auto done =
    runtime::run({"mount", "-t", "nfs", "-o", options, "--", what.handle, at}, mount_limit);
  if (done && has_mount(at))
    return {};
  return failure{reason::unavailable, "mount " + what.handle + " (the node needs nfs-common): "
                                        + (done ? "nothing was mounted" : done.error().message)};
}

result<void> unmount_nfs(const std::string& at) {
  if (has_mount(at) && umount2(at.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
    return system_failure("unmount " + at, errno);
  return {};
}

} // namespace troupe::disks

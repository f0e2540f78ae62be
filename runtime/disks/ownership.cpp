// Other pods may change the volume meanwhile: each file is held by a descriptor while it is looked
// at and changed.
#include "runtime/disks/parts.hpp"
#include "runtime/host/files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::disks {
namespace {

using runtime::descriptor;

constexpr int deepest = 256; // directories within each other; what is below keeps its group

mode_t bits_for(const struct stat& file) { return S_ISDIR(file.st_mode) ? 02770 : 0660; }

bool is_given(const struct stat& file, gid_t group) {
  return file.st_gid == group && (file.st_mode & bits_for(file)) == bits_for(file);
}

bool stays_private(const struct stat& file, const disk& d) {
  return d.from == source::directory && S_ISDIR(file.st_mode) && (file.st_mode & 0777) == 0700
         && (d.user < 0 ? file.st_uid != 0 : file.st_uid == d.user);
}

/// A directory comes after what is in it: a top that is given says that all is.
result<void> give(const descriptor& it, const std::string& path, const disk& d, dev_t device,
                  int depth) {
  auto group = static_cast<gid_t>(d.what.group);
  struct stat file {};
  if (!it || fstat(it.get(), &file) != 0)
    return errno == ENOENT ? result<void>{} : system_failure("open " + path, errno);
  if (file.st_dev != device || S_ISLNK(file.st_mode) || stays_private(file, d))
    return {};
  if (S_ISDIR(file.st_mode) && depth < deepest) {
    auto names = names_in(descriptor(openat(it.get(), ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)));
    auto within = path + '/';
    for (const auto& name : names) {
      descriptor inner(openat(it.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
      CHECK_RETURN(give(inner, within + name, d, device, depth + 1));
    }
  }
  if (is_given(file, group))
    return {};
  auto held = "/proc/self/fd/" + std::to_string(it.get());
  auto kept = file.st_mode & (S_ISDIR(file.st_mode) ? 07777U : 0777U); // no program gains rights
  if (chown(held.c_str(), static_cast<uid_t>(-1), group) != 0
      || chmod(held.c_str(), kept | bits_for(file)) != 0)
    return system_failure("give " + path + " to the pod's fsGroup", errno);
  return {};
}

} // namespace

result<void> give_to_group(const std::string& path, const disk& d) {
  if (d.owned == owning::never || d.what.group < 0)
    return {};
  descriptor top(open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  struct stat file {};
  if (!top || fstat(top.get(), &file) != 0)
    return system_failure("open " + path, errno);
  auto group = static_cast<gid_t>(d.what.group);
  if ((d.owned == owning::if_top_differs && is_given(file, group))
      || (d.owned == owning::if_group_differs && file.st_gid == group
          && (file.st_uid != 0 || is_given(file, group)))) // its owner may have closed it since
    return {};
  return give(top, path, d, file.st_dev, 0);
}

} // namespace troupe::disks

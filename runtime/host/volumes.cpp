#include "runtime/host/volumes.hpp"

#include "runtime/host/files.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <set>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::runtime {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view version_prefix = "..v-";

bool is_mounted(const std::string& path) {
  struct stat here {};
  struct stat above {};
  return stat(path.c_str(), &here) == 0 && stat((path + "/..").c_str(), &above) == 0
         && here.st_dev != above.st_dev;
}

std::uint32_t mode_of(const directory_to_make& what) {
  return what.mode | (what.group >= 0 ? 02070U : 0U);
}

result<void> own(const std::string& path, const directory_to_make& what) {
  if (what.group >= 0
      && chown(path.c_str(), static_cast<uid_t>(-1), static_cast<gid_t>(what.group)) != 0)
    return system_failure("give " + path + " to its group", errno);
  if (chmod(path.c_str(), mode_of(what)) != 0)
    return system_failure("set the mode of " + path, errno);
  return {};
}

result<void> mount_memory(const directory_to_make& what) {
  std::array<char, 16> mode{};
  std::snprintf(mode.data(), mode.size(), "mode=%o", mode_of(what));
  std::string options = mode.data();
  if (what.group >= 0)
    options += ",gid=" + std::to_string(what.group);
  if (what.size_limit > 0)
    options += ",size=" + std::to_string(what.size_limit);
  if (what.page_bytes > 0) {
    options += ",pagesize=" + std::to_string(what.page_bytes);
    if (::mount("none", what.path.c_str(), "hugetlbfs", 0, options.c_str()) != 0)
      return system_failure("mount a hugetlbfs on " + what.path, errno);
    return {};
  }
  // Older kernels do not know how to keep it out of the swap.
  for (const auto& all : {options + ",noswap", options})
    if (::mount("tmpfs", what.path.c_str(), "tmpfs", 0, all.c_str()) == 0)
      return {};
  return system_failure("mount a tmpfs on " + what.path, errno);
}

/// Named by descriptors: the options must fit one page, however many layers there are.
result<void> mount_layers(const directory_to_make& what) {
  std::vector<descriptor> held;
  std::string options;
  for (const auto& layer : what.layers) {
    if (!held.emplace_back(open(layer.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)))
      return system_failure("open the layer " + layer, errno);
    options += options.empty() ? "lowerdir=" : ":";
    options += "/proc/self/fd/" + std::to_string(held.back().get());
  }
  constexpr auto flags = MS_RDONLY | MS_NOSUID | MS_NODEV;
  if (::mount("overlay", what.path.c_str(), "overlay", flags, options.c_str()) != 0)
    return system_failure("mount an image on " + what.path, errno);
  return {};
}

/// It is seen whole or not at all, and what containers have changed since stays.
result<void> make_volume(const directory_to_make& what) {
  std::error_code error;
  if (what.memory || what.page_bytes > 0 || !what.layers.empty()) {
    fs::create_directories(what.path, error);
    if (error)
      return system_failure("make " + what.path, error.value());
    if (is_mounted(what.path) || !fs::is_empty(what.path, error))
      return {};
    return what.layers.empty() ? mount_memory(what) : mount_layers(what);
  }
  if (fs::exists(what.path, error))
    return {};
  auto next = what.path + ".new"; // no volume's name has a dot
  fs::create_directories(next, error);
  if (error)
    return system_failure("make " + next, error.value());
  CHECK_RETURN(own(next, what));
  if (rename(next.c_str(), what.path.c_str()) != 0)
    return system_failure("rename " + next, errno);
  return {};
}

// -- what follows ConfigMaps and Secrets ---------------------------------------------------------

/// By path; of two for one place the last one counts.
std::map<std::string, const file_to_write*> by_path(const content_to_show& what) {
  std::map<std::string, const file_to_write*> out;
  for (const auto& f : what.files)
    out[fs::path(f.path).lexically_normal()] = &f;
  return out;
}

std::string top_of(const std::string& path) { return path.substr(0, path.find('/')); }

/// The directory that is shown; empty: none, or the link is not one of ours.
std::string version_shown(const std::string& volume) {
  std::error_code error;
  auto to = fs::read_symlink(volume + "/..data", error).string();
  return to.starts_with(version_prefix) && to.find('/') == std::string::npos ? to : std::string();
}

bool is_same(const std::string& path, const file_to_write& what, std::int64_t group) {
  descriptor file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat found {};
  if (!file || fstat(file.get(), &found) != 0 || !S_ISREG(found.st_mode)
      || static_cast<std::size_t>(found.st_size) != what.content.size()
      || (found.st_mode & 07777U) != what.mode || found.st_uid != what.owner
      || (group >= 0 && found.st_gid != group))
    return false;
  std::string text(what.content.size(), '\0');
  std::size_t have = 0;
  while (have < text.size()) {
    auto n = read(file.get(), text.data() + have, text.size() - have);
    if (n <= 0)
      return false;
    have += static_cast<std::size_t>(n);
  }
  return text == what.content;
}

bool is_shown(const content_to_show& what, const std::map<std::string, const file_to_write*>& all) {
  auto version = version_shown(what.path);
  if (version.empty())
    return false;
  std::error_code error;
  std::size_t there = 0;
  for (const auto& entry : fs::recursive_directory_iterator(fs::path(what.path) / version, error))
    there += entry.is_directory(error) ? 0 : 1;
  return !error && there == all.size() && std::all_of(all.begin(), all.end(), [&](const auto& one) {
    return fs::is_symlink(what.path + "/" + top_of(one.first), error)
           && is_same(what.path + "/" + version + "/" + one.first, *one.second, what.group);
  });
}

result<void> give_to_group(const std::string& version, std::int64_t group) {
  auto own_group = [&](const fs::path& path, bool directory) -> result<void> {
    if (chown(path.c_str(), static_cast<uid_t>(-1), static_cast<gid_t>(group)) != 0
        || (directory && chmod(path.c_str(), 02755) != 0))
      return system_failure("give " + path.string() + " to its group", errno);
    return {};
  };
  CHECK_RETURN(own_group(version, true));
  std::error_code error;
  for (const auto& entry : fs::recursive_directory_iterator(version, error))
    CHECK_RETURN(own_group(entry.path(), entry.is_directory(error)));
  return {};
}

result<std::string> write_version(const content_to_show& what,
                                  const std::map<std::string, const file_to_write*>& all) {
  auto version = what.path + "/" + std::string(version_prefix) + "XXXXXX";
  if (mkdtemp(version.data()) == nullptr)
    return system_failure("make a directory in " + what.path, errno);
  std::error_code error;
  for (const auto& [path, file] : all) {
    auto to = fs::path(version) / path;
    fs::create_directories(to.parent_path(), error);
    if (error)
      return system_failure("make " + to.parent_path().string(), error.value());
    CHECK_RETURN(write_new_file({to, file->content, file->mode, file->owner, {}}));
  }
  if (chmod(version.c_str(), 0755) != 0)
    return system_failure("set the mode of " + version, errno);
  if (what.group >= 0)
    CHECK_RETURN(give_to_group(version, what.group));
  return fs::path(version).filename().string();
}

result<void> switch_to(const std::string& volume, const std::string& version) {
  auto data = volume + "/..data";
  auto next = data + ".new";
  unlink(next.c_str());
  if (symlink(version.c_str(), next.c_str()) != 0 || rename(next.c_str(), data.c_str()) != 0)
    return system_failure("switch " + data, errno);
  return {};
}

/// One link in the volume for each name at the top of what is shown.
result<void> link_tops(const std::string& volume, const std::set<std::string>& tops) {
  std::error_code error;
  for (const auto& top : tops) {
    auto link = volume + "/" + top;
    if (!fs::is_symlink(link, error) && symlink(("..data/" + top).c_str(), link.c_str()) != 0
        && errno != EEXIST)
      return system_failure("link " + link, errno);
  }
  for (const auto& entry : fs::directory_iterator(volume, error)) {
    auto name = entry.path().filename().string();
    if (!name.starts_with("..") && !tops.contains(name) && entry.is_symlink(error))
      fs::remove(entry.path(), error);
  }
  return {};
}

/// Old versions go, but not while a container has mounted a part of one.
void drop_versions(const std::string& volume, const std::string& but) {
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(volume, error)) {
    auto name = entry.path().filename().string();
    if (name.starts_with(version_prefix) && name != but
        && text_of("/proc/self/mountinfo").find("/" + name + "/") == std::string::npos)
      fs::remove_all(entry.path(), error);
  }
}

} // namespace

result<void> make_directory(const directory_to_make& what) {
  if (what.volume)
    return make_volume(what);
  std::error_code error;
  fs::create_directories(what.path, error);
  if (error)
    return system_failure("make " + what.path, error.value());
  return own(what.path, what);
}

result<void> show(const content_to_show& what) {
  CHECK_RETURN(make_directory({.path = what.path, .memory = what.memory, .volume = true}));
  auto all = by_path(what);
  if (is_shown(what, all))
    return {};
  OR_RETURN(auto version, write_version(what, all));
  CHECK_RETURN(switch_to(what.path, version));
  std::set<std::string> tops;
  for (const auto& [path, file] : all)
    tops.insert(top_of(path));
  CHECK_RETURN(link_tops(what.path, tops));
  drop_versions(what.path, version);
  return {};
}

} // namespace troupe::runtime

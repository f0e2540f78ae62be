// What pods leave behind is taken away: mounts first, and then never more than the directory.
#include "runtime/host/files.hpp"
#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <sstream>
#include <sys/mount.h>
#include <unistd.h>

namespace troupe::runtime {

namespace {

namespace fs = std::filesystem;

/// The mount table writes four characters as octal numbers.
std::string unescaped(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (text[i] == '\\' && i + 3 < text.size()) {
      out += static_cast<char>(std::stoi(text.substr(i + 1, 3), nullptr, 8));
      i += 3;
    } else {
      out += text[i];
    }
  return out;
}

/// False: a directory that is not empty. Of what is mounted on the kernel says that it is busy.
result<bool> remove_one(const descriptor& in, const std::string& name) {
  if (unlinkat(in.get(), name.c_str(), 0) == 0 || errno == ENOENT
      || unlinkat(in.get(), name.c_str(), AT_REMOVEDIR) == 0)
    return true;
  if (errno == ENOTEMPTY || errno == EEXIST)
    return false;
  return system_failure("remove " + name, errno);
}

/// Empties a directory at the top. What is full in it moves up: so two descriptors are enough,
/// however deep a container has dug.
result<void> flatten(const descriptor& top, const std::string& name, std::uint64_t& moved) {
  descriptor in(openat(top.get(), name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!in)
    return system_failure("open " + name, errno);
  for (const auto& inner : names_in(in)) {
    OR_RETURN(auto gone, remove_one(in, inner));
    auto place = "..moved-" + std::to_string(moved);
    while (!gone
           && renameat2(in.get(), inner.c_str(), top.get(), place.c_str(), RENAME_NOREPLACE)) {
      if (errno != EEXIST)
        return system_failure("move " + inner, errno);
      place = "..moved-" + std::to_string(++moved);
    }
  }
  return {};
}

} // namespace

std::vector<std::string> mounted_below(const std::string& directory) {
  std::vector<std::string> out;
  std::istringstream table(text_of("/proc/self/mountinfo"));
  for (std::string line; std::getline(table, line);) {
    std::istringstream words(line);
    std::string at;
    for (int i = 0; i < 5; ++i)
      words >> at;
    if (at = unescaped(at); at.starts_with(directory + "/"))
      out.push_back(at);
  }
  std::sort(out.rbegin(), out.rend());
  return out;
}

std::vector<std::string> names_in(const descriptor& directory) {
  std::vector<std::string> out;
  auto* open = fdopendir(dup(directory.get()));
  if (open == nullptr)
    return out;
  rewinddir(open);
  while (const auto* entry = readdir(open))
    if (std::string_view name = entry->d_name; name != "." && name != "..")
      out.emplace_back(name);
  closedir(open);
  return out;
}

bool unmount(const std::string& at) {
  (void)::mount(nullptr, at.c_str(), nullptr, MS_REC | MS_PRIVATE, nullptr);
  return umount2(at.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0;
}

result<void> remove_directory(const std::string& path) {
  std::error_code error;
  auto above = fs::canonical(fs::path(path).parent_path(), error);
  auto real = above / fs::path(path).filename();
  if (error || !fs::exists(fs::symlink_status(real, error)))
    return {};
  for (const auto& at : mounted_below(real.string()))
    unmount(at);
  std::uint64_t moved = 0;
  descriptor top(open(real.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!top)
    return system_failure("open " + path, errno);
  for (auto names = names_in(top); !names.empty(); names = names_in(top))
    for (const auto& name : names) {
      OR_RETURN(auto gone, remove_one(top, name));
      if (!gone)
        CHECK_RETURN(flatten(top, name, moved));
    }
  if (rmdir(real.c_str()) != 0)
    return system_failure("remove " + path, errno);
  return {};
}

} // namespace troupe::runtime

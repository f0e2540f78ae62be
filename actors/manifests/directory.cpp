#include "actors/manifests/directory.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <sys/stat.h>

namespace troupe::manifests {
namespace {

namespace fs = std::filesystem;
using visited = std::set<std::pair<dev_t, ino_t>>;

bool has_manifest_name(const fs::path& path) {
  auto end = path.extension().string();
  for (auto& c : end)
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return end == ".yaml" || end == ".yml" || end == ".json";
}

/// With the inode's time, which no tool can keep as it was.
std::string stamp_from(const struct stat& of) {
  return std::to_string(of.st_ino) + ' ' + std::to_string(of.st_size) + ' '
         + std::to_string(of.st_ctim.tv_sec) + '.' + std::to_string(of.st_ctim.tv_nsec);
}

void walk(const fs::path& dir, visited& seen, listing& to) {
  std::set<std::string> names;
  std::error_code why;
  for (fs::directory_iterator at{dir, why}, end; !why && at != end; at.increment(why))
    names.insert(at->path().filename());
  if (why)
    to.unreadable.emplace(dir, system_failure("read the directory", why.value()));
  for (const auto& name : names) {
    if (name.starts_with('.') || name.starts_with('#') || names.contains(name + ".skip"))
      continue;
    const auto path = dir / name;
    struct stat found {};
    if (stat(path.c_str(), &found) != 0) {
      if (const auto error = errno; has_manifest_name(path) && fs::is_symlink(path, why))
        to.unreadable.emplace(path, system_failure("follow the link", error));
    } else if (S_ISDIR(found.st_mode)) {
      if (seen.emplace(found.st_dev, found.st_ino).second)
        walk(path, seen, to);
    } else if (S_ISREG(found.st_mode) && has_manifest_name(path)) {
      to.stamps[path] = stamp_from(found);
    }
  }
}

} // namespace

listing list_manifests(const std::string& dir) {
  listing out;
  visited seen;
  if (struct stat found{}; stat(dir.c_str(), &found) == 0)
    seen.emplace(found.st_dev, found.st_ino);
  walk(dir, seen, out);
  return out;
}

std::string stamp_of(const std::string& path) {
  struct stat found {};
  return stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode) ? stamp_from(found) : "";
}

result<std::string> read_manifest(const std::string& path) {
  constexpr std::uintmax_t largest = 64U << 20;
  std::error_code why;
  const auto size = fs::file_size(path, why);
  if (why)
    return system_failure("read it", why.value());
  if (size > largest)
    return failure{.reason = reason::too_large, .message = "it is larger than 64 MiB"};
  std::string out(size, '\0');
  errno = EIO;
  if (!std::ifstream{path, std::ios::binary}.read(out.data(), static_cast<std::streamsize>(size)))
    return system_failure("read it", errno);
  return out;
}

} // namespace troupe::manifests

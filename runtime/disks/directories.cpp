#include "runtime/disks/parts.hpp"
#include "runtime/disks/quota.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/volumes.hpp"

#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace troupe::disks {
namespace {

namespace fs = std::filesystem;

constexpr const char* mark = "/made-by-troupe";

/// The root may be a link to a larger disk; nothing below it may.
result<std::string> place_of(const std::string& root, const std::string& name) {
  if (name.empty() || name.starts_with('.')
      || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != std::string::npos)
    return failure{reason::invalid, "\"" + name + "\" is no name of a volume's directory"};
  std::error_code error;
  auto real = fs::weakly_canonical(root, error);
  if (error)
    return system_failure("find " + root, error.value());
  return (real / name).string();
}

fs::file_type type_at(const std::string& path) {
  std::error_code error;
  return fs::symlink_status(path, error).type();
}

result<void> flush(const std::string& path) {
  runtime::descriptor it(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!it || fsync(it.get()) != 0)
    return system_failure("flush " + path, errno);
  return {};
}

/// Whole or not at all: under another name first.
result<void> make_new(const fs::path& place) {
  auto root = place.parent_path();
  auto next = (root / ("." + place.filename().string())).string();
  if (type_at(root) == fs::file_type::not_found) {
    CHECK_RETURN(runtime::make_directory({root, 0700}));
    CHECK_RETURN(flush(root.parent_path()));
  }
  CHECK_RETURN(runtime::make_directory({next, 0700}));
  CHECK_RETURN(runtime::make_directory({next + "/data", 0777}));
  CHECK_RETURN(runtime::write_file({next + mark, {}}));
  CHECK_RETURN(flush(next));
  if (rename(next.c_str(), place.c_str()) != 0)
    return system_failure("make " + place.string(), errno);
  return flush(root);
}

} // namespace

result<std::string> open_directory(const std::string& root, const std::string& name, bool fresh) {
  OR_RETURN(auto place, place_of(root, name));
  if (fresh && type_at(place) == fs::file_type::not_found) {
    CHECK_RETURN(make_new(place));
  }
  if (std::error_code error; !fs::is_directory(place + "/data", error))
    return failure{reason::not_found,
                   "its directory " + place
                     + "/data is gone: bring it back, or delete the claim to begin with an empty "
                       "one"};
  return place + "/data";
}

result<void> delete_directory(const std::string& root, const std::string& name) {
  OR_RETURN(auto place, place_of(root, name));
  if (type_at(place) == fs::file_type::not_found)
    return {};
  for (const auto& at : runtime::mounted_below(fs::path(place).parent_path()))
    if (at == place || at.starts_with(place + '/'))
      return failure{reason::conflict, "something is mounted at " + at + ": unmount it"};
  if (type_at(place) == fs::file_type::directory
      && type_at(place + mark) == fs::file_type::regular) {
    CHECK_RETURN(runtime::remove_directory(place + "/data"));
    CHECK_RETURN(limit_project(place, 0));
    unlink((place + mark).c_str());
  }
  if (rmdir(place.c_str()) != 0)
    return failure{reason::forbidden,
                   place + " holds what this node did not make: move or delete it by hand"};
  return {};
}

} // namespace troupe::disks

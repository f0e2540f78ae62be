// Which files of a directory are manifests. Blocks on the disk.
#pragma once

#include "config/base/result.hpp"

#include <map>
#include <string>

namespace troupe::manifests {

struct listing {
  std::map<std::string, std::string> stamps;   // by path; a file's stamp changes when it does
  std::map<std::string, failure> unreadable{}; // directories, and links that lead nowhere
};

/// *.yaml, *.yml and *.json in `dir` and below, through symbolic links. Left out: names that begin
/// with a dot or with #, and a file or directory NAME beside a NAME.skip.
listing list_manifests(const std::string& dir);

/// Empty when it is no regular file.
std::string stamp_of(const std::string& path);

/// Fails with too_large beyond 64 MiB.
result<std::string> read_manifest(const std::string& path);

} // namespace troupe::manifests

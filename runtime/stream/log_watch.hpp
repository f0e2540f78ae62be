// Finds the container logs that need rotation without looking at those that nobody wrote to.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

namespace troupe::stream {

/// Answers the uids of the pods with a container whose newest log is missing or too long. A log is
/// looked at in the first call, and then only if it has changed since the call before. Blocking;
/// thread-safe.
using log_watch = std::function<std::set<std::string>()>;

/// `root` is as in log_files.hpp, and need not exist yet. Directories that inotify has no room for
/// are looked at in each call, which is said once on standard error.
log_watch watch_logs(std::string root, std::uint64_t most_bytes);

} // namespace troupe::stream

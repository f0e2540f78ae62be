// Which files and directories below the root of the logs are whose. Internal to log_*.cpp.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace troupe::stream {

/// The uid in NAMESPACE_NAME_UID.
std::string pod_of(const std::filesystem::path& directory);

/// In a container's directory: the log of the newest run, whether it is there or only what was
/// renamed away. Nothing: there is no log.
std::optional<std::filesystem::path> newest_log(const std::filesystem::path& directory);

} // namespace troupe::stream

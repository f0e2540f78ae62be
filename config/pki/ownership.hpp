// Checks that a command makes before it writes: it replaces only files that Troupe made.
#pragma once

#include "config/base/result.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::pki {

/// Whether anything has this name; a link that leads nowhere counts.
bool is_taken(const std::filesystem::path& path);

/// The conflict "PATH is there already and WHY", with the fix: move it away, or `otherwise`.
failure in_the_way(const std::filesystem::path& path, std::string_view why,
                   std::string_view otherwise);

/// Fails with conflict when one of `names` is below the data directory `dir`. Empty files and
/// directories (a new mount point) do not count.
result<void> check_unused(const std::filesystem::path& dir, const std::vector<std::string>& names);

/// Fails with conflict unless `file` is missing, is empty (as mktemp leaves it), or `recognizes`
/// says of its first MiB that it is `what` ("a snapshot").
result<void> check_replaceable(const std::filesystem::path& file, std::string_view what,
                               bool (*recognizes)(std::string_view head));

} // namespace troupe::pki

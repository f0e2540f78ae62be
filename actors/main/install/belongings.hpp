// Which files of a data directory are Troupe's.
#pragma once

#include "actors/main/install/parts.hpp"

namespace troupe::install {

/// What has run in a directory; nothing: neither a master nor a node.
std::optional<role> role_in(const std::string& dir);

/// The directories that the node made for claims, also behind a link to another disk.
std::vector<std::string> claims_of(const part& p);

/// What a reset deletes, in that order; config.yaml is last. In data_root that is everything. A
/// directory that the user chose may hold other things: there it is what Troupe is known to make.
std::vector<std::string> belongings_of(const part& p);

/// Deletes them, then the directories that are empty by that. Answers what stays in `p.dir`.
result<std::vector<std::string>> erase_belongings(const part& p);

} // namespace troupe::install

// Discovery with the aggregated groups in it. Pure.
#pragma once

#include "actors/api/aggregation/directory.hpp"

namespace troupe::aggregation {

/// What a server said of its resources, as an APIResourceList with known fields of the right types
/// only: one server's nonsense must not spoil the document of all. Fails with bad_request.
result<std::string> checked_resources(std::string_view body);

/// The document at `path` (without a query): `own`, which is empty if the master has none, and
/// behind its groups those of `all`. Nothing: they add nothing to it.
std::optional<std::string> merged(std::string_view path, std::string_view own,
                                  const std::vector<group_version_ptr>& all);

} // namespace troupe::aggregation

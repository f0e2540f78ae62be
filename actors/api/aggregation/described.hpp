// OpenAPI v2 with the aggregated groups in it. Pure.
#pragma once

#include "actors/api/aggregation/directory.hpp"

namespace troupe::aggregation {

/// Of a server's whole document, the paths of one version of a group and the definitions that they
/// need and masters lack, as JSON. Clients refuse all of a document for one flaw, so a member of
/// the wrong type is left out, and a schema that makes no sense allows anything. Fails with
/// bad_request for what is no JSON.
result<std::string> described_part(std::string_view document, const std::string& group,
                                   const std::string& version);

/// The master's `own` document, in JSON or protobuf, with the parts of `all`. Of two definitions
/// with one name the first counts. Nothing: they add nothing to it.
std::optional<std::string> with_described(std::string_view own,
                                          const std::vector<group_version_ptr>& all);

} // namespace troupe::aggregation

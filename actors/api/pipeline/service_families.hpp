// Which IP families a Service has, from what it asks for and what the cluster has (docs/adr/0051).
#pragma once

#include "actors/api/rules/checks.hpp"
#include "config/base/ip_range.hpp"

#include <vector>

namespace troupe::pipeline {

/// Of an update: what the client left out of clusterIP, clusterIPs, ipFamilies and ipFamilyPolicy
/// stays as it `was`. Neither spec is of the type ExternalName.
void keep_families(nlohmann::json& spec, const nlohmann::json& was);

/// Completes ipFamilyPolicy and ipFamilies of a valid spec that is no ExternalName, and takes from
/// clusterIPs what SingleStack releases. True: the cluster has each of ipFamilies, and those beyond
/// clusterIPs need an address. False: nothing has changed, or there are errors. `was`: null for a
/// new Service. `cluster`: the families of the Service ranges, the primary first.
[[nodiscard]] bool settle_families(nlohmann::json& spec, const nlohmann::json& was,
                                   const std::vector<ip_family>& cluster, rules::field_errors& out);

} // namespace troupe::pipeline

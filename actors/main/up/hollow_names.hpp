// What hollow nodes are called, and the grant that lets a node speak for them (docs/adr/0031).
#pragma once

#include "config/api/hollow_label.hpp"
#include "config/settings/node.hpp"

#include <string>

namespace troupe::up {

using api::hollow_label;

/// Only a simulated node has any: real pods must not land on nodes that run nothing.
bool has_hollow_nodes(const settings::node& of);
/// `number` counts from 0.
std::string hollow_name(const std::string& node, std::uint32_t number);

/// Objects of rbac.authorization.k8s.io/v1, as JSON. Another number of nodes has other names.
struct hollow_grant {
  std::string cluster_role;
  std::string binding;
};
hollow_grant grant_for(const settings::node& of);

} // namespace troupe::up

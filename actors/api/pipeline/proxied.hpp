// Where a proxied request goes: pods/proxy, services/proxy, nodes/proxy.
#pragma once

#include "actors/api/pipeline/context.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace troupe::pipeline {

/// `NAME`, `NAME:PORT` or `SCHEME:NAME:PORT`, as the last part of a path before /proxy.
struct proxied_name {
  std::string scheme = "http"; // or https
  std::string name;
  std::string port; // a number, or of a service a name; empty: the usual one
  bool operator==(const proxied_name&) const = default;
};
std::optional<proxied_name> parse_proxied_name(std::string_view text);

/// Answers {"node": N, "to": "SCHEME/ADDRESS/PORT"}: the node by whose kubelet it is reached, and
/// what that one is to speak to; without `to` it is the kubelet itself.
result<step> locate_proxied(context& c);

/// As Kubernetes has it: nobody is sent to a node's own loopback or link, whatever a status says.
bool may_be_reached(const std::string& address);

} // namespace troupe::pipeline

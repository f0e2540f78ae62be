// What a container must be like within its pod.
#pragma once

#include "actors/api/rules/checks.hpp"

#include <set>
#include <string>

namespace troupe::rules {

/// What the containers of a pod must agree on; grows from one to the next.
struct container_context {
  enum class role : std::uint8_t { app, init, ephemeral };
  role how = role::app;
  const std::set<std::string>& volumes;
  bool host_network = false;
  bool host_users = true; // false: the pod has a user namespace of its own
  std::set<std::string> names;
  std::set<std::string> host_ports;
};

/// The names in a map of requests or limits; extended resources must be whole numbers.
void check_resource_names(const json& map, const field_path& at, field_errors& out);

/// The seccomp profile of a container or of a pod.
void check_seccomp(const json& profile, const field_path& at, field_errors& out);

void check_container(const json& container, container_context& c, const field_path& at,
                     field_errors& out);

} // namespace troupe::rules

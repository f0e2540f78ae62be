// What the API is told of a static pod. Pure.
#pragma once

#include "actors/kubelet/statics/manifest.hpp"
#include "config/api/object.hpp"

namespace troupe::kubelet::statics {

/// The versions of a pod and of its mirror when the status was last copied.
struct copied_at {
  revision own{};
  revision mirror{};
};

enum class mirror_step : std::uint8_t { none, create, remove, copy_status };
/// For one name; either object may be null.
mirror_step plan_mirror(const api::object* own, const api::object* mirror, const copied_at& last);

/// The body that creates it. It is the Node's, so that it goes with it.
json new_mirror(const api::object& own, const std::string& node_uid);
/// A merge patch that gives it the pod's status; conditions of others stay.
json mirror_status(const api::object& own, const api::object& mirror);

} // namespace troupe::kubelet::statics

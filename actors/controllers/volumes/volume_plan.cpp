#include "actors/controllers/json.hpp"
#include "actors/controllers/volumes/binder.hpp"
#include "config/api/views/local_volume.hpp"

#include <nlohmann/json.hpp>

namespace troupe::persistent {
namespace {

using nlohmann::json;
namespace note = views::storage_note;

/// The message of a directory is its node's, and stays.
control::actions enter(const observed_volume& o, std::string_view phase, const json& message = {}) {
  if (o.volume.phase == phase)
    return {};
  json status{{"phase", phase}, {"lastPhaseTransitionTime", api::format_time(o.now)}};
  if (o.volume.home.empty() && (message.is_string() || o.volume.phase == "Failed"))
    status["message"] = message;
  return {control::patch{.at = control::exactly(volumes, o.volume.meta),
                         .body = json{{"status", status}}.dump(),
                         .subresource = "status"}};
}

control::actions fail_with(const observed_volume& o, std::string why, const std::string& message) {
  auto out = enter(o, "Failed", message);
  if (!out.empty())
    out.push_back(warning(volumes, o.volume.meta, std::move(why), message));
  return out;
}

/// A deleted volume waits no longer for its directory to go.
control::actions let_go(const views::volume& v) {
  auto left = v.meta.finalizers;
  if (!v.meta.deleted || std::erase(left, local_volume::finalizer) == 0)
    return {};
  return {control::patch{.at = control::exactly(volumes, v.meta),
                         .body = control::finalizers_patch(left)}};
}

/// A directory's volume is deleted first, which nobody can take back; then its node acts.
control::actions reclaim(const observed_volume& o) {
  const auto& v = o.volume;
  if (v.phase != "Released" && v.phase != "Failed")
    return enter(o, "Released");
  if (v.meta.deleted) {
    auto node_acts = v.reclaim == "Delete" && o.home_exists;
    return node_acts && v.status_reason != local_volume::removed ? control::actions{} : let_go(v);
  }
  if (v.reclaim == "Retain")
    return {};
  if (v.reclaim == "Recycle")
    return fail_with(o, "VolumeFailedRecycle", "No recycler plugin found for the volume!");
  if (!v.home.empty())
    return {control::remove{.at = control::exactly(volumes, v.meta)}};
  if (!v.driver.empty() || v.meta.annotations.contains(note::provisioned_by))
    return {}; // its provisioner's to delete
  return fail_with(o, "VolumeFailedDelete",
                   "error getting deleter volume plugin for volume \"" + v.meta.name
                     + "\": no deletable volume plugin matched");
}

/// Its claim took another volume.
control::actions withdraw(const observed_volume& o) {
  const auto& v = o.volume;
  if (v.meta.annotations.contains(note::provisioned_by) && v.reclaim == "Delete")
    return reclaim(o);
  json body;
  if (v.meta.annotations.contains(note::bound_by_controller)) {
    body["spec"]["claimRef"] = nullptr;
    body["metadata"]["annotations"][note::bound_by_controller] = nullptr;
  } else {
    body["spec"]["claimRef"]["uid"] = nullptr; // somebody keeps it for that name
  }
  return {control::patch{.at = control::exactly(volumes, v.meta), .body = body.dump()}};
}

} // namespace

control::actions plan_volume(const observed_volume& o) {
  const auto& v = o.volume;
  if (v.holder.uid.empty())
    return v.phase == "Available" ? let_go(v) : enter(o, "Available");
  if (o.claim == nullptr)
    return o.claim_is_gone ? reclaim(o) : control::actions{};
  if (o.claim->volume.empty() || o.claim->volume == v.meta.name)
    return enter(o, "Bound");
  return withdraw(o);
}

} // namespace troupe::persistent

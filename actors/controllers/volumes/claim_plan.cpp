#include "actors/controllers/volumes/binder.hpp"
#include "actors/controllers/volumes/local.hpp"
#include "config/api/views/local_volume.hpp"
#include "config/api/views/volume_shelf.hpp"

#include <nlohmann/json.hpp>

namespace troupe::persistent {
namespace {

using nlohmann::json;
namespace note = views::storage_note;

control::patch change_claim(const views::claim& c, const json& body) {
  return {.at = control::exactly(claims, c.meta), .body = body.dump()};
}

control::patch claim_status(const views::claim& c, const json& status) {
  return {.at = control::at(claims, c.meta),
          .body = json{{"status", status}}.dump(),
          .subresource = "status"};
}

control::actions wait_with(const observed_claim& o, control::emit why) {
  return {std::move(why), control::again{o.period}};
}

control::actions lose(const views::claim& c, std::string why, std::string message) {
  if (c.lost)
    return {};
  return {claim_status(c, {{"phase", "Lost"}, {"accessModes", nullptr}, {"capacity", nullptr}}),
          warning(claims, c.meta, std::move(why), std::move(message))};
}

/// Whichever of the writes of a bond are still missing.
control::actions bond(const views::claim& c, const views::volume& v) {
  control::actions out;
  if (v.holder.uid.empty())
    out.push_back(control::patch{.at = control::exactly(volumes, v.meta),
                                 .body = views::holder_patch(v, c.meta)});
  if (v.phase != "Bound") // its own plan says so, and only then it is protected from deletion
    return out;
  if (c.volume.empty() || !c.meta.annotations.contains(note::bind_completed)) {
    json body{{"spec", {{"volumeName", v.meta.name}}}};
    body["metadata"]["annotations"][note::bind_completed] = "yes";
    if (c.volume.empty())
      body["metadata"]["annotations"][note::bound_by_controller] = "yes";
    out.push_back(change_claim(c, body));
  }
  if (c.phase != "Bound" || c.bytes_given == 0) {
    json status{{"phase", "Bound"}, {"accessModes", v.modes}, {"capacity", {{"storage", v.size}}}};
    if (!v.attributes_class.empty())
      status["currentVolumeAttributesClassName"] = v.attributes_class;
    out.push_back(claim_status(c, status));
  }
  return out;
}

/// A directory has whatever size is written down; any other volume grows by its driver's resizer.
control::actions grow(const views::claim& c, const views::volume& v) {
  if (c.bytes <= c.bytes_given)
    return {};
  if (v.home.empty() && c.bytes <= v.bytes)
    return {}; // the rest is the node's
  if (v.home.empty())
    return {notice(claims, c.meta, "ExternalExpanding",
                   "waiting for an external controller to expand this PVC")};
  if (c.bytes > v.bytes)
    return {control::patch{.at = control::exactly(volumes, v.meta),
                           .body = json{{"spec", {{"capacity", {{"storage", c.size}}}}}}.dump()}};
  return {claim_status(c, {{"capacity", {{"storage", v.size}}}}),
          notice(claims, c.meta, "VolumeResizeSuccessful",
                 "ExpandVolume succeeded for volume " + c.meta.ns + '/' + c.meta.name)};
}

control::actions keep_bound(const observed_claim& o) {
  const auto* v = o.volume;
  if (v == nullptr)
    return lose(o.claim, "ClaimLost",
                "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  if (!v->holder.name.empty() && !v->holder.is(o.claim.meta))
    return lose(o.claim, "ClaimMisbound",
                "Two claims are bound to the same volume, this one is bound incorrectly");
  auto out = bond(o.claim, *v);
  return out.empty() && o.expands && o.claim.phase == "Bound" ? grow(o.claim, *v) : out;
}

control::actions bind_named(const observed_claim& o) {
  const auto& c = o.claim;
  if (o.volume == nullptr)
    return {};
  if (o.volume->holder.is(c.meta))
    return bond(c, *o.volume);
  if (!o.volume->holder.name.empty())
    return wait_with(o, warning(claims, c.meta, "FailedBinding",
                                "volume \"" + c.volume + "\" already bound to a different claim."));
  if (auto why = views::mismatch(*o.volume, c); !why.empty())
    return wait_with(
      o, warning(claims, c.meta, "VolumeMismatch",
                 "Cannot bind to requested volume \"" + c.volume + "\": " + std::string{why}));
  return bond(c, *o.volume);
}

control::actions provision_directory(const observed_claim& o) {
  const auto& c = o.claim;
  auto failed = [&](const std::string& why) {
    return warning(claims, c.meta, "ProvisioningFailed",
                   "failed to provision volume with StorageClass \"" + c.storage_class
                     + "\": " + why);
  };
  auto made = directory_volume(c, *o.of_class);
  if (!made)
    return wait_with(o, failed(made.error().message));
  if (!o.node_exists) // the scheduler chooses again
    return {change_claim(c, {{"metadata", {{"annotations", {{note::selected_node, nullptr}}}}}}),
            failed("node \"" + c.node + "\" not found")};
  control::actions out;
  if (!o.trouble.empty())
    out.push_back(failed(o.trouble));
  out.push_back(*made);
  out.push_back(notice(claims, c.meta, "ProvisioningSucceeded",
                       "Successfully provisioned volume " + made->name));
  return out;
}

control::actions provision(const observed_claim& o) {
  const auto& c = o.claim;
  if (c.storage_class.empty())
    return wait_with(o, notice(claims, c.meta, "FailedBinding",
                               "no persistent volumes available for this claim and no storage "
                               "class is set"));
  if (o.of_class == nullptr)
    return wait_with(o,
                     warning(claims, c.meta, "ProvisioningFailed",
                             "storageclass.storage.k8s.io \"" + c.storage_class + "\" not found"));
  if (o.of_class->waits_for_consumer && c.node.empty())
    return {notice(claims, c.meta, "WaitForFirstConsumer",
                   "waiting for first consumer to be created before binding")};
  const auto& maker = o.of_class->provisioner;
  if (maker == local_volume::driver)
    return provision_directory(o);
  if (maker.empty() || maker.starts_with("kubernetes.io/"))
    return wait_with(o, warning(claims, c.meta, "ProvisioningFailed",
                                "no volume plugin matched name: "
                                  + (maker.empty() ? "kubernetes.io/no-provisioner" : maker)));
  if (views::annotation_of(c.meta, note::provisioner) != maker) {
    json notes{{note::provisioner, maker}, {note::beta_provisioner, maker}};
    return {change_claim(c, {{"metadata", {{"annotations", notes}}}})};
  }
  return wait_with(o, notice(claims, c.meta, "ExternalProvisioning",
                             "Waiting for a volume to be created either by the external "
                             "provisioner '"
                               + maker + "' or manually by the system administrator."));
}

} // namespace

control::actions plan_claim(const observed_claim& o) {
  const auto& c = o.claim;
  if (!c.volume.empty() && c.meta.annotations.contains(note::bind_completed))
    return keep_bound(o);
  if (c.meta.deleted)
    return {};
  if (!c.volume.empty())
    return bind_named(o);
  if (o.volume != nullptr)
    return bond(c, *o.volume);
  if (!c.names_class && !o.default_class.empty())
    return {change_claim(c, {{"spec", {{"storageClassName", o.default_class}}}})};
  return provision(o);
}

} // namespace troupe::persistent

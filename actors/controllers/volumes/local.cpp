#include "actors/controllers/volumes/local.hpp"

#include "config/api/views/local_volume.hpp"
#include "config/api/views/volume_shelf.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::persistent {
namespace {

using nlohmann::json;

constexpr const char* local_class = "troupe-local";

std::string_view beyond_a_directory(const views::claim& c, const views::storage_class& of) {
  if (c.block)
    return "a directory is no block device: use volumeMode: Filesystem";
  if (!c.selector.everything())
    return "claim.Spec.Selector is not supported";
  if (c.has_source)
    return "a directory begins empty: leave out dataSource";
  if (!c.attributes_class.empty() || of.has_options)
    return "a directory has no parameters, mountOptions or volumeAttributesClassName";
  if (c.node.empty())
    return "no node is chosen: the class needs volumeBindingMode: WaitForFirstConsumer";
  return {};
}

control::create directory_class(const char* name, bool is_default) {
  json body{{"apiVersion", "storage.k8s.io/v1"},
            {"kind", "StorageClass"},
            {"metadata", {{"name", name}}},
            {"provisioner", local_volume::driver},
            {"reclaimPolicy", "Delete"},
            {"allowVolumeExpansion", true},
            {"volumeBindingMode", "WaitForFirstConsumer"}};
  if (is_default)
    body["metadata"]["annotations"]["storageclass.kubernetes.io/is-default-class"] = "true";
  return {.of = classes, .ns = {}, .name = name, .body = body.dump()};
}

} // namespace

result<control::create> directory_volume(const views::claim& c, const views::storage_class& of) {
  if (auto why = beyond_a_directory(c, of); !why.empty())
    return failure{.reason = reason::invalid, .message = std::string{why}};
  auto name = "pvc-" + c.meta.uid;
  auto body = json::parse(views::holder_patch({}, c.meta));
  body["apiVersion"] = "v1";
  body["kind"] = "PersistentVolume";
  body["metadata"]["name"] = name;
  body["metadata"]["annotations"][views::storage_note::provisioned_by] = local_volume::driver;
  body["metadata"]["finalizers"][0] = local_volume::finalizer;
  auto& spec = body["spec"];
  spec["accessModes"] = c.modes;
  spec["capacity"]["storage"] = c.size;
  spec["storageClassName"] = c.storage_class;
  spec["persistentVolumeReclaimPolicy"] = of.reclaim;
  spec["csi"] = {{"driver", local_volume::driver},
                 {"volumeHandle", name},
                 {"volumeAttributes", {{"node", c.node}}}};
  spec["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchFields"][0] = {
    {"key", "metadata.name"}, {"operator", "In"}, {"values", json::array({c.node})}};
  return control::create{.of = volumes, .ns = {}, .name = name, .body = body.dump()};
}

std::string default_class_of(const std::vector<views::storage_class>& all) {
  const views::storage_class* best = nullptr;
  for (const auto& one : all)
    if (one.is_default && (best == nullptr || one.meta.created > best->meta.created))
      best = &one;
  return best == nullptr ? std::string{} : best->meta.name;
}

control::actions plan_local_class(const std::vector<views::storage_class>& all) {
  if (std::any_of(all.begin(), all.end(), [](const auto& c) { return c.meta.name == local_class; }))
    return {};
  return {directory_class(local_class, default_class_of(all).empty())};
}

bool wants_k3s_class(const std::vector<views::claim>& all_claims,
                     const std::vector<views::volume>& all_volumes) {
  auto waits = [](const views::claim& c) {
    return c.storage_class == k3s_class && c.volume.empty() && !c.meta.deleted;
  };
  auto is_foreign = [](const views::volume& v) {
    return v.storage_class == k3s_class && v.driver != local_volume::driver
           && v.meta.annotations.contains(views::storage_note::provisioned_by);
  };
  return std::ranges::any_of(all_claims, waits) && std::ranges::none_of(all_volumes, is_foreign);
}

control::actions plan_k3s_class(duration wanted_for) {
  if (wanted_for < k3s_class_after)
    return {control::again{k3s_class_after - wanted_for}};
  return {directory_class(k3s_class, false)};
}

} // namespace troupe::persistent

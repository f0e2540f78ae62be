#include "config/api/views/volume_shelf.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::views {
namespace {

/// What counts also for a volume that names the claim, whatever its class.
std::string_view lack_of(const volume& v, const claim& c) {
  if (v.meta.deleted)
    return "the volume is marked for deletion";
  if (v.bytes < c.bytes)
    return "requested PV is too small";
  if (v.attributes_class != c.attributes_class)
    return "volumeAttributesClassName does not match";
  if (v.block != c.block)
    return "incompatible volumeMode";
  if (!std::includes(v.modes.begin(), v.modes.end(), c.modes.begin(), c.modes.end()))
    return "incompatible accessMode";
  return {};
}

} // namespace

std::string_view mismatch(const volume& v, const claim& c) {
  return v.storage_class != c.storage_class ? "storageClassName does not match" : lack_of(v, c);
}

std::string holder_patch(const volume& v, const api::metadata& claim) {
  nlohmann::json out;
  out["spec"]["claimRef"] = {{"apiVersion", "v1"},
                             {"kind", "PersistentVolumeClaim"},
                             {"namespace", claim.ns},
                             {"name", claim.name},
                             {"uid", claim.uid}};
  if (v.holder.name.empty())
    out["metadata"]["annotations"][storage_note::bound_by_controller] = "yes";
  return out.dump();
}

bool volume_shelf::is_free(const volume& v) {
  return v.holder.name.empty() && v.phase == "Available" && !v.meta.deleted;
}

void volume_shelf::put(volume_ptr v) {
  auto name = v->meta.name;
  drop(name);
  if (is_free(*v))
    free_[{v->storage_class, v->modes.size()}].emplace(v->bytes, name);
  else if (!v->holder.name.empty())
    held_.emplace(v->holder.ns + '/' + v->holder.name, name);
  all_.emplace(std::move(name), std::move(v));
}

void volume_shelf::drop(const std::string& name) {
  auto at = all_.find(name);
  if (at == all_.end())
    return;
  const auto& v = *at->second;
  held_.erase({v.holder.ns + '/' + v.holder.name, name});
  if (auto row = free_.find({v.storage_class, v.modes.size()}); row != free_.end()) {
    row->second.erase({v.bytes, name});
    if (row->second.empty())
      free_.erase(row);
  }
  all_.erase(at);
}

const volume* volume_shelf::find(const std::string& name) const {
  auto at = all_.find(name);
  return at == all_.end() ? nullptr : at->second.get();
}

std::vector<std::string> volume_shelf::naming(const api::metadata& claim) const {
  std::vector<std::string> out;
  auto key = claim.ns + '/' + claim.name;
  for (auto at = held_.lower_bound({key, ""}); at != held_.end() && at->first == key; ++at)
    out.push_back(at->second);
  return out;
}

const volume* volume_shelf::kept_for(const claim& c) const {
  for (const auto& name : naming(c.meta))
    if (const auto& v = *all_.at(name); v.holder.is(c.meta) && lack_of(v, c).empty())
      return &v;
  return nullptr;
}

const volume* volume_shelf::best_free(const claim& c,
                                      const std::function<bool(const volume&)>& usable) const {
  for (auto row = free_.lower_bound({c.storage_class, c.modes.size()});
       row != free_.end() && row->first.first == c.storage_class; ++row)
    for (auto at = row->second.lower_bound({c.bytes, ""}); at != row->second.end(); ++at) {
      const auto& v = *all_.at(at->second);
      if (lack_of(v, c).empty() && c.selector.matches(v.meta.labels) && usable(v))
        return &v;
    }
  return nullptr;
}

} // namespace troupe::views

#include "actors/kubelet/disks/reports.hpp"

#include "actors/kubelet/requests.hpp"
#include "config/api/views/local_volume.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet::mounting {
namespace {

using nlohmann::json;

constexpr const char* node_ids = "csi.volume.kubernetes.io/nodeid";
constexpr const char* resize_error = "NodeResizeError";

api::request status_report(const std::string& node, const about& of, const json& status) {
  return patch_request(node_user(node), of, "status", json{{"status", status}}.dump());
}

/// Null: there are no others.
json conditions_without(const api::object& claim, const std::set<std::string>& types) {
  json out;
  auto status = json::parse(*claim.body)["status"];
  for (const auto& condition : status["conditions"])
    if (!types.contains(condition.value("type", "")))
      out.push_back(condition);
  return out;
}

json listing_of(const std::vector<csi::plugin>& all) {
  auto out = json::array();
  for (const auto& p : all) {
    json one{{"name", p.name}, {"nodeID", p.node_id}};
    for (const auto& [key, value] : p.topology)
      one["topologyKeys"].push_back(key);
    if (p.most_volumes > 0)
      one["allocatable"]["count"] = std::min<std::int64_t>(p.most_volumes, INT32_MAX);
    out.push_back(std::move(one));
  }
  return out;
}

/// Null: the Node has it all. A label that somebody has set stays.
json metadata_for(const api::metadata& node, const std::vector<csi::plugin>& all) {
  json out;
  json ids;
  for (const auto& p : all) {
    ids[p.name] = p.node_id;
    for (const auto& [key, value] : p.topology)
      if (!node.labels.contains(key))
        out["labels"][key] = value;
  }
  if (views::annotation_of(node, node_ids) != (all.empty() ? "" : ids.dump()))
    out["annotations"][node_ids] = all.empty() ? json() : json(ids.dump());
  return out;
}

} // namespace

api::request in_use_report(const std::string& node, const std::set<std::string>& names) {
  return status_report(node, {"", "nodes", {}, node},
                       {{"volumesInUse", names.empty() ? json() : json(names)}});
}

api::request made_report(const std::string& node, const std::string& volume,
                         const std::string& path) {
  return status_report(node, {"", "persistentvolumes", {}, volume},
                       {{"message", "its data is in " + path + " on " + node}});
}

bool is_doomed(const views::volume& v, const std::string& node) {
  return v.home == node && v.meta.deleted && (v.phase == "Released" || v.phase == "Failed")
         && v.reclaim == "Delete" && v.status_reason != local_volume::removed;
}

api::request removed_report(const views::volume& v) {
  return status_report(v.home, {"", "persistentvolumes", {}, v.meta.name},
                       {{"reason", local_volume::removed}});
}

bool awaits_growth(const api::object& claim) {
  auto status = json::parse(*claim.body)["status"];
  auto stage = status["allocatedResourceStatuses"]["storage"];
  auto due = stage == "NodeResizePending" || stage == "NodeResizeInProgress";
  for (auto& condition : status["conditions"])
    due = due || condition["type"] == "FileSystemResizePending";
  return due;
}

api::request grown_report(const std::string& node, const api::object& claim,
                          const std::string& size) {
  auto others = conditions_without(claim, {"FileSystemResizePending", "Resizing", resize_error});
  return status_report(node, {"", "persistentvolumeclaims", claim.meta.ns, claim.meta.name},
                       {{"capacity", {{"storage", size}}},
                        {"conditions", others},
                        {"allocatedResourceStatuses", nullptr}});
}

std::optional<api::request> not_grown_report(const std::string& node, const api::object& claim,
                                             const std::string& why, instant now) {
  // A driver's words may be of any length, and need not be UTF-8.
  auto message =
    json::parse(json(why.substr(0, 1024)).dump(-1, ' ', false, json::error_handler_t::replace));
  for (auto& condition : conditions_without(claim, {}))
    if (condition["type"] == resize_error && condition["message"] == message)
      return std::nullopt;
  auto conditions = conditions_without(claim, {resize_error});
  conditions.push_back({{"type", resize_error},
                        {"status", "True"},
                        {"lastTransitionTime", api::format_time(now)},
                        {"message", message}});
  return status_report(node, {"", "persistentvolumeclaims", claim.meta.ns, claim.meta.name},
                       {{"conditions", conditions}});
}

std::vector<api::request> plugin_reports(const api::object& node, const api::object* listed,
                                         const std::vector<csi::plugin>& all) {
  const auto& name = node.meta.name;
  std::vector<api::request> out;
  if (auto changes = metadata_for(node.meta, all); !changes.is_null())
    out.push_back(patch_request(node_user(name), {"", "nodes", {}, name}, {},
                                json{{"metadata", changes}}.dump()));
  auto drivers = listing_of(all);
  auto before = listed == nullptr ? json() : json::parse(*listed->body)["spec"]["drivers"];
  if (before == drivers || (before.empty() && drivers.empty()))
    return out;
  json body{{"apiVersion", "storage.k8s.io/v1"}, {"kind", "CSINode"}};
  body["metadata"]["name"] = name;
  body["metadata"]["ownerReferences"][0] = {
    {"apiVersion", "v1"}, {"kind", "Node"}, {"name", name}, {"uid", node.meta.uid}};
  body["spec"]["drivers"] = drivers;
  about own{"storage.k8s.io", "csinodes", {}, name};
  out.push_back(listed == nullptr ? create_request(node_user(name), own, body.dump())
                                  : patch_request(node_user(name), own, {}, body.dump()));
  return out;
}

} // namespace troupe::kubelet::mounting

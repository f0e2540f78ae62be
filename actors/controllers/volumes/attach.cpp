#include "actors/controllers/volumes/attach.hpp"

#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::persistent {
namespace {

using nlohmann::json;

control::create attachment_for(const views::volume& v, const std::string& node) {
  auto name = views::attachment_name(v, node);
  json body{{"apiVersion", "storage.k8s.io/v1"},
            {"kind", "VolumeAttachment"},
            {"metadata", {{"name", name}}},
            {"spec",
             {{"attacher", v.driver},
              {"nodeName", node},
              {"source", {{"persistentVolumeName", v.meta.name}}}}}};
  return {.of = attachments, .ns = {}, .name = name, .body = body.dump()};
}

bool is_for_many(const views::volume& v) {
  return std::any_of(v.modes.begin(), v.modes.end(),
                     [](const std::string& mode) { return mode.ends_with("Many"); });
}

} // namespace

control::actions plan_attachments(const observed_attachments& o) {
  const auto& v = o.volume;
  control::actions out;
  std::map<std::string, std::string> errors; // of every node that has it, is getting or losing it
  for (const auto& a : o.attached) {
    errors.emplace(a.node, a.attached ? "" : a.error);
    auto wanted = std::any_of(o.users.begin(), o.users.end(),
                              [&](const volume_user& u) { return u.node == a.node; });
    if (!wanted && !a.meta.deleted && !o.mounted_at.contains(a.node)
        && a.meta.name == views::attachment_name(v, a.node))
      out.push_back(control::remove{.at = control::at(attachments, a.meta)});
  }
  for (const auto& user : o.users) {
    if (user.pod.deleted)
      continue; // it keeps what it has, and will start no more
    std::string why;
    if (auto there = errors.find(user.node); there != errors.end()) {
      if (!there->second.empty())
        why = "AttachVolume.Attach failed for volume \"" + v.meta.name + "\" : " + there->second;
    } else if (errors.empty() || is_for_many(v)) {
      out.push_back(attachment_for(v, user.node));
      errors.emplace(user.node, "");
    } else {
      why = "Multi-Attach error for volume \"" + v.meta.name
            + "\" Volume is already exclusively attached to one node and can't be attached to "
              "another";
    }
    if (!why.empty())
      out.push_back(warning(control::of::pods, user.pod, "FailedAttachVolume", why));
  }
  return out;
}

result<node_volumes> node_volumes::from(const api::object& node) {
  OR_RETURN(auto root, views::reader::of(node));
  node_volumes out;
  root["status"]["volumesInUse"].each([&](views::reader v) { out.in_use.insert(v.text()); });
  root["status"]["volumesAttached"].each(
    [&](views::reader v) { out.attached.insert(v["name"].text()); });
  return out;
}

control::actions plan_node_volumes(const api::metadata& node, const node_volumes& said,
                                   const std::set<std::string>& attached) {
  if (said.attached == attached)
    return {};
  json list;
  for (const auto& name : attached)
    list.push_back({{"name", name}, {"devicePath", ""}});
  return {control::patch{.at = control::at(control::of::nodes, node),
                         .body = json{{"status", {{"volumesAttached", list}}}}.dump(),
                         .subresource = "status"}};
}

} // namespace troupe::persistent

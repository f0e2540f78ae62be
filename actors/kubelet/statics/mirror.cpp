#include "actors/kubelet/statics/mirror.hpp"

#include "config/api/peek.hpp"

namespace troupe::kubelet::statics {

mirror_step plan_mirror(const api::object* own, const api::object* mirror, const copied_at& last) {
  if (!mirror)
    return own && !own->meta.deleted ? mirror_step::create : mirror_step::none;
  if (!own || mirror->meta.deleted
      || mirror->meta.annotations.at(mirror_annotation) != own->meta.uid)
    return mirror_step::remove;
  bool worker_spoke = api::peek_raw(*own->body, {"status", "conditions"}).has_value();
  bool changed = own->meta.version != last.own || mirror->meta.version > last.mirror;
  return worker_spoke && changed ? mirror_step::copy_status : mirror_step::none;
}

json new_mirror(const api::object& own, const std::string& node_uid) {
  auto out = json::parse(*own.body);
  out.erase("status");
  out["metadata"].erase("uid");
  out["metadata"]["ownerReferences"].push_back({{"apiVersion", "v1"},
                                                {"kind", "Node"},
                                                {"name", out["spec"]["nodeName"]},
                                                {"uid", node_uid},
                                                {"controller", true}});
  return out;
}

json mirror_status(const api::object& own, const api::object& mirror) {
  auto status = json::parse(*own.body).at("status");
  auto shown = json::parse(*mirror.body).value("status", json::object());
  for (const auto& field : shown.items())
    status.emplace(field.key(), nullptr);
  status.erase("qosClass");        // the API's, for good
  if (shown.contains("startTime")) // it outlasts a restart of the node's program
    status.erase("startTime");
  auto& conditions = status["conditions"];
  for (const auto& theirs : shown.value("conditions", json::array())) {
    auto same = [&](const json& ours) {
      return ours.value("type", "") == theirs.value("type", "");
    };
    if (std::none_of(conditions.begin(), conditions.end(), same))
      conditions.push_back(theirs);
  }
  return {{"metadata", {{"uid", mirror.meta.uid}}}, {"status", std::move(status)}};
}

} // namespace troupe::kubelet::statics

#include "actors/controllers/volume_protection/plan.hpp"

#include "actors/controllers/json.hpp"
#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::volume_protection {

control::actions plan(const observed& o) {
  std::string_view mine =
    o.of == claims ? "kubernetes.io/pvc-protection" : "kubernetes.io/pv-protection";
  auto left = o.meta.finalizers;
  if (!o.meta.deleted || o.used || std::erase(left, mine) == 0)
    return {};
  return {
    control::patch{.at = control::exactly(o.of, o.meta), .body = control::finalizers_patch(left)}};
}

std::set<std::string> claims_of(const api::object& pod) {
  std::set<std::string> out;
  auto raw = api::peek_raw(*pod.body, {"spec", "volumes"});
  if (!raw || (raw->find("Claim") == raw->npos && raw->find("ephemeral") == raw->npos)
      || api::peek_text(*pod.body, {"spec", "nodeName"}).empty())
    return out;
  for (const auto& v : nlohmann::json::parse(*raw, nullptr, false)) {
    if (!v.is_object())
      continue;
    if (auto claim = v.find("persistentVolumeClaim"); claim != v.end() && claim->is_object())
      out.insert(claim->value("claimName", ""));
    // A pod that has stopped for good may wait for its own claims to go (foreground deletion).
    if (v.contains("ephemeral") && !(pod.meta.deleted && pod.meta.grace == 0))
      out.insert(pod.meta.name + "-" + v.value("name", ""));
  }
  return out;
}

bool is_bound(const api::object& volume) {
  return api::peek_text(*volume.body, {"status", "phase"}) == "Bound";
}

} // namespace troupe::volume_protection

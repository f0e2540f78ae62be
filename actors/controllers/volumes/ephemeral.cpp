#include "actors/controllers/volumes/ephemeral.hpp"

#include "actors/controllers/json.hpp"
#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

namespace troupe::persistent {
namespace {

using nlohmann::json;

constexpr duration name_taken_wait = 5s; // mostly by the claim of a pod that had this one's name

control::create claim_from(views::reader pattern, const api::metadata& pod,
                           const std::string& name) {
  json body{
    {"apiVersion", "v1"},
    {"kind", "PersistentVolumeClaim"},
    {"metadata",
     {{"name", name},
      {"namespace", pod.ns},
      {"labels", pattern["metadata"]["labels"].strings()},
      {"annotations", pattern["metadata"]["annotations"].strings()},
      {"ownerReferences", control::owners_json({control::controlled_by(pod, "v1", "Pod")})}}}};
  if (pattern["spec"])
    body["spec"] = json::parse(pattern["spec"].raw());
  return {.of = claims, .ns = pod.ns, .name = name, .body = body.dump()};
}

} // namespace

bool may_have_ephemeral(const api::object& pod) {
  return pod.body->find("\"ephemeral\":") != std::string::npos;
}

control::actions plan_ephemeral(const observed_ephemeral& o) {
  const auto& pod = o.pod.meta;
  auto root = views::reader::of(o.pod);
  control::actions out;
  if (pod.deleted || !root)
    return out;
  (*root)["spec"]["volumes"].each([&](views::reader v) {
    if (!v["ephemeral"] || out.full())
      return;
    auto name = pod.name + '-' + v["name"].text();
    auto complain = [&](const std::string& why) {
      out.push_back(warning(control::of::pods, pod, "FailedBinding",
                            "ephemeral volume " + v["name"].text() + ": " + why));
    };
    auto there = o.claim(name);
    if (!there) {
      if (!o.trouble.empty() && out.writes() == 0)
        complain("create PVC " + name + ": " + o.trouble);
      out.push_back(claim_from(v["ephemeral"]["volumeClaimTemplate"], pod, name));
    } else if (auto why = views::foreign_claim(there->meta, pod); !why.empty()) {
      complain(why);
      out.push_back(control::again{name_taken_wait});
    }
  });
  return out;
}

} // namespace troupe::persistent

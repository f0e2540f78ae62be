#include "actors/controllers/config_roll/plan.hpp"

#include "config/api/views/reader.hpp"
#include "config/pki/key.hpp"

#include <nlohmann/json.hpp>

namespace troupe::config_roll {
namespace {

using nlohmann::json;
using views::reader;

constexpr const char* seen_key = "troupe/config-seen";     // on the workload
constexpr const char* rolled_key = "troupe/config-digest"; // on its template

std::string digest_of(const std::string& text) { return pki::sha256_hex(text).substr(0, 16); }

/// {"uid": the workload's, "ConfigMap/a": {"version", "digest"}, ...}, of the sources still in use.
/// Nothing of an annotation that is malformed or was copied from another object.
json last_seen(const view& user) {
  json out{{"uid", user.meta.uid}};
  auto stored = reader::of(std::string{workload::entry(user.meta.annotations, seen_key)});
  if (!stored || (*stored)["uid"].view() != user.meta.uid)
    return out;
  auto keep = [&](const workload::kind& what, const std::set<std::string>& names) {
    for (const auto& name : names)
      if (auto key = what.name + '/' + name; auto one = (*stored)[key])
        out[key] = {{"version", one["version"].number()}, {"digest", one["digest"].text()}};
  };
  keep(config_maps, user.config_maps);
  keep(secrets, user.secrets);
  return out;
}

} // namespace

bool asks(const api::metadata& of) {
  return workload::entry(of.annotations, "troupe/roll-on-change") == "true";
}

result<view> view::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  view out{.meta = o.meta};
  auto add = [&](reader config_map, reader secret) {
    if (config_map)
      out.config_maps.insert(config_map["name"].text());
    if (secret)
      out.secrets.insert(secret["name"].text(secret["secretName"].view()));
  };
  auto spec = root["spec"]["template"]["spec"];
  spec["volumes"].each([&](reader volume) {
    add(volume["configMap"], volume["secret"]);
    volume["projected"]["sources"].each(
      [&](reader part) { add(part["configMap"], part["secret"]); });
  });
  for (const auto* list : {"initContainers", "containers"})
    spec[list].each([&](reader container) {
      container["envFrom"].each([&](reader all) { add(all["configMapRef"], all["secretRef"]); });
      container["env"].each([&](reader one) {
        add(one["valueFrom"]["configMapKeyRef"], one["valueFrom"]["secretKeyRef"]);
      });
    });
  return out;
}

result<source> source::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto salt = o.kind == secrets.name ? o.meta.uid : "";
  return source{.name = o.kind + '/' + o.meta.name,
                .version = o.meta.version,
                .digest = digest_of(salt + root["data"].raw() + ',' + root["binaryData"].raw())};
}

control::actions plan(const observed& o) {
  if (!asks(o.user.meta) || o.user.meta.deleted)
    return {};
  auto seen = last_seen(o.user);
  std::string changed;
  for (const auto& now : o.sources) {
    auto& before = seen[now->name];
    if (!before.is_null()) {
      // A new leader may at first know an older version than the last one did.
      if (before["digest"] == now->digest || before["version"] >= raw(now->version))
        continue;
      changed += (changed.empty() ? "" : ", ") + now->name;
    }
    before = {{"version", raw(now->version)}, {"digest", now->digest}};
  }
  auto text = seen.dump();
  if (text == workload::entry(o.user.meta.annotations, seen_key))
    return {};
  json body;
  body["metadata"]["annotations"][seen_key] = text;
  if (!changed.empty())
    body["spec"]["template"]["metadata"]["annotations"][rolled_key] = digest_of(text);
  const std::optional<failure> no_trouble;
  workload::parent by{o.what, o.user.meta, no_trouble};
  by.order(control::patch{.at = control::exactly(o.what.of, o.user.meta), .body = body.dump()});
  if (!changed.empty())
    by.say("ConfigChanged", "Replacing the pods: " + changed + " changed");
  return by.done();
}

} // namespace troupe::config_roll

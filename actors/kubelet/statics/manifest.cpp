#include "actors/kubelet/statics/manifest.hpp"

#include "actors/api/auth/pod_references.hpp"
#include "actors/api/patch/patch.hpp"
#include "actors/api/rules/rules.hpp"
#include "config/base/dns_names.hpp"
#include "config/base/encoding.hpp"
#include "config/base/without_values.hpp"
#include "config/codec/json.hpp"
#include "config/codec/yaml.hpp"
#include "config/pki/key.hpp"
#include "config/schema/walk.hpp"

namespace troupe::kubelet::statics {
namespace {

const schema::resource& pod_kind() {
  static const auto kinds = schema::built_in();
  return *kinds->find("", "v1", "pods");
}

/// It becomes an event.
failure refused(std::string_view why) {
  return {.reason = reason::invalid, .message = without_values(why)};
}

result<std::vector<json>> documents_in(std::string_view bytes) {
  OR_RETURN(auto text, to_utf8(bytes));
  auto out = codec::read_yaml_documents(text);
  if (!out)
    return refused(out.error().message);
  return out;
}

result<void> none_of(const std::vector<cause>& faults) {
  if (faults.empty())
    return {};
  return refused(faults.front().field + ": " + faults.front().message);
}

/// It has to start while no master answers.
result<void> check_alone(const json& pod) {
  using authz::reference;
  for (auto [what, called] : {std::pair{reference::account, "a ServiceAccount"},
                              {reference::secret, "a Secret"},
                              {reference::config_map, "a ConfigMap"},
                              {reference::claim, "a PersistentVolumeClaim"}})
    if (authz::refers_to(pod, what, {}))
      return refused(std::string{"a static pod may not refer to "} + called);
  for (const auto& volume : pod.value("/spec/volumes"_json_pointer, json::array()))
    for (const auto& source : volume.value("/projected/sources"_json_pointer, json::array()))
      if (!source.contains("downwardAPI"))
        return refused("a static pod may project nothing but downwardAPI");
  return {};
}

json own_metadata(const json& given, const std::string& node, const std::string& uid) {
  auto ns = given.value("namespace", "");
  json out{{"name", fitted_name(given.value("name", "") + "-" + node, longest_member_name)},
           {"namespace", ns.empty() ? "default" : ns},
           {"uid", uid}};
  for (const auto* kept : {"labels", "annotations"})
    if (given.contains(kept))
      out[kept] = given[kept];
  out["annotations"].update({{"kubernetes.io/config.source", "file"},
                             {"kubernetes.io/config.hash", uid},
                             {mirror_annotation, uid}});
  return out;
}

bool is_a(const json& object, const char* kind) {
  return object.is_object() && object.value("kind", json{}) == kind
         && object.value("apiVersion", json{}) == "v1";
}

result<json> as_static(json pod, const std::string& node) {
  pod.erase("status");
  auto uid = pki::sha256_hex(node + pod.dump()).substr(0, 32);
  const auto& kind = pod_kind();
  schema::prune(*kind.of, pod);
  CHECK_RETURN(none_of(schema::check_types(*kind.of, pod)));
  schema::normalize(*kind.of, pod);
  if (pod.value("/metadata/name"_json_pointer, "").empty())
    return refused("metadata.name: Required value");
  pod["metadata"] = own_metadata(pod["metadata"], node, uid);
  pod["spec"]["nodeName"] = node;
  // No taint could end it; its mirror is to stay as well.
  pod["spec"]["tolerations"].push_back({{"operator", "Exists"}, {"effect", "NoExecute"}});
  schema::apply_defaults(*kind.of, pod);
  rules::set_defaults(kind, pod);
  CHECK_RETURN(none_of(schema::check_values(*kind.of, pod)));
  CHECK_RETURN(none_of(rules::validate(kind, pod).causes()));
  CHECK_RETURN(check_alone(pod));
  return pod;
}

} // namespace

result<json> read_manifest(std::string_view bytes, const std::string& node) {
  OR_RETURN(auto documents, documents_in(bytes));
  if (documents.size() != 1 || !is_a(documents.front(), "Pod"))
    return refused("it must hold one object, with apiVersion v1 and kind Pod");
  return as_static(documents.front(), node);
}

result<std::vector<json>> read_manifests(std::string_view bytes, const std::string& node) {
  OR_RETURN(auto documents, documents_in(bytes));
  std::vector<json> out;
  for (auto& document : documents) {
    auto of_pods = is_a(document, "PodList");
    for (auto& item :
         of_pods || is_a(document, "List") ? document["items"] : json::array({document})) {
      if (of_pods && item.is_object()) {
        item.emplace("apiVersion", "v1");
        item.emplace("kind", "Pod");
      }
      auto pod = is_a(item, "Pod")
                   ? as_static(item, node)
                   : result<json>{refused("it must have apiVersion v1 and kind Pod")};
      if (!pod)
        return refused("object " + std::to_string(out.size() + 1) + ": " + pod.error().message);
      (*pod)["metadata"]["annotations"]["kubernetes.io/config.source"] = "http";
      out.push_back(std::move(*pod));
    }
  }
  return out;
}

result<json> patched(const json& pod, std::string_view patch) {
  OR_RETURN(auto change, codec::read_json(patch));
  return patch::apply_strategic(pod, change, *pod_kind().of);
}

} // namespace troupe::kubelet::statics

#include "actors/api/auth/pod_references.hpp"

#include "actors/api/auth/node_rules.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"

#include <nlohmann/json.hpp>

#include <unordered_map>
#include <utility>

namespace troupe::authz {
namespace {

using json = nlohmann::json;
using text = std::string_view;

constexpr text root_ca = "kube-root-ca.crt";

const json& member(const json& tree, const char* key) {
  static const json none;
  auto at = tree.is_object() ? tree.find(key) : tree.end();
  return at == tree.end() ? none : *at;
}

bool named(const json& from, const char* key, text name) {
  const auto& value = member(from, key);
  return value.is_string() && (name.empty() || value == name);
}

/// Whether a container takes variables from a ConfigMap or a Secret.
bool takes_variables(const json& container, const char* ref, const char* whole, text name) {
  for (const auto& e : member(container, "env"))
    if (named(member(member(e, "valueFrom"), ref), "name", name))
      return true;
  for (const auto& e : member(container, "envFrom"))
    if (named(member(e, whole), "name", name))
      return true;
  return false;
}

bool mounts(const json& volume, bool secret, text name) {
  const char* kind = secret ? "secret" : "configMap";
  if (named(member(volume, kind), secret ? "secretName" : "name", name))
    return true;
  for (const auto& source : member(member(volume, "projected"), "sources"))
    if (named(member(source, kind), "name", name))
      return true;
  if (secret) // of drivers that need a password
    for (const auto& [driver, options] : volume.items())
      if (named(member(options, "secretRef"), "name", name)
          || named(member(options, "nodePublishSecretRef"), "name", name))
        return true;
  return false;
}

bool claims(const json& pod, const json& volume, text name) {
  if (named(member(volume, "persistentVolumeClaim"), "claimName", name))
    return true;
  if (!member(volume, "ephemeral").is_object())
    return false;
  auto pod_name = member(member(pod, "metadata"), "name");
  auto own = member(volume, "name");
  return name.empty()
         || (pod_name.is_string() && own.is_string()
             && pod_name.get<std::string>() + "-" + own.get<std::string>() == name);
}

/// What a node asks for.
struct wish {
  text node;
  reference what;
  text name;
};

bool justifies(const store::record_ptr& pod, const wish& w) {
  if (!is_bound(pod, w.node)
      || api::peek_raw(pod->value, {"metadata", "annotations", "kubernetes.io/config.mirror"}))
    return false;
  if (w.what == reference::config_map && w.name == root_ca)
    return true;
  if (w.what == reference::account)
    return api::peek_text(pod->value, {"spec", "serviceAccountName"}) == w.name;
  auto name = text{pod->key}.substr(pod->key.rfind('/') + 1);
  // The name of a generic ephemeral volume's claim begins with its pod's.
  auto possible = (w.what == reference::claim && w.name.starts_with(name))
                  || pod->value.find("\"" + std::string{w.name} + "\"") != text::npos;
  if (!possible)
    return false;
  auto spec = codec::read_json(api::peek_raw(pod->value, {"spec"}).value_or("{}"));
  return spec
         && refers_to({{"metadata", {{"name", name}}}, {"spec", std::move(*spec)}}, w.what, w.name);
}

/// Where to look first, never more: nodes repeat their wishes every few seconds, and a search reads
/// all pods of a namespace. Keys are hashes.
struct hints {
  std::unordered_map<std::size_t, std::string> pods; // by node, namespace and the wish's name
  std::unordered_map<std::size_t, revision> noted;   // by namespace: its pods up to here

  /// With an empty `name`: any pod of that node there.
  std::string& pod(text node, text ns, text name) {
    const std::hash<text> hash;
    return pods[(hash(node) * 31 + hash(ns)) * 31 + hash(name)];
  }
};

hints& hints_of_thread() {
  constexpr std::size_t most = 1U << 18U; // of about 100 bytes; then all are forgotten
  thread_local hints all;
  if (all.pods.size() >= most)
    all = {};
  return all;
}

/// Notes the nodes of all pods that changed since the last time: one walk serves a whole rollout.
void catch_up(hints& known, const store::view& view, text ns, const std::string& pods) {
  auto before = std::exchange(known.noted[std::hash<text>{}(ns)], view.at());
  view.scan({.prefix = pods, .from = {}, .limit = 0}, [&](const store::record_ptr& pod) {
    if (pod->modified > before)
      known.pod(api::peek_text(pod->value, {"spec", "nodeName"}), ns, {}) =
        text{pod->key}.substr(pods.size());
    return true;
  });
}

/// The name of the first pod below `pods` that justifies it; empty: none.
std::string search(const store::view& view, const std::string& pods, const wish& w) {
  std::string out;
  view.scan({.prefix = pods, .from = {}, .limit = 0}, [&](const store::record_ptr& pod) {
    if (justifies(pod, w))
      out = text{pod->key}.substr(pods.size());
    return out.empty();
  });
  return out;
}

} // namespace

bool refers_to(const json& pod, reference what, text name) {
  const auto& spec = member(pod, "spec");
  if (what == reference::account)
    return named(spec, "serviceAccountName", name);
  auto secret = what == reference::secret;
  for (const auto& volume : member(spec, "volumes"))
    if (what == reference::claim ? claims(pod, volume, name)
                                 : volume.is_object() && mounts(volume, secret, name))
      return true;
  if (what == reference::claim)
    return false;
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"})
    for (const auto& container : member(spec, list))
      if (takes_variables(container, secret ? "secretKeyRef" : "configMapKeyRef",
                          secret ? "secretRef" : "configMapRef", name))
        return true;
  for (const auto& pull : member(spec, "imagePullSecrets"))
    if (secret && named(pull, "name", name))
      return true;
  return false;
}

bool pods_refer(const store::view& view, text node, text ns, reference what, text name) {
  wish w{.node = node, .what = what, .name = name};
  auto pods = "/registry/core/pods/" + std::string{ns} + "/";
  auto& known = hints_of_thread();
  auto will_do = [&](const std::string& pod) { return justifies(view.get(pods + pod), w); };
  auto& last = known.pod(node, ns, name);
  if (will_do(last))
    return true;
  const auto& any = known.pod(node, ns, {});
  if (!will_do(any))
    catch_up(known, view, ns, pods);
  last = will_do(any) ? any : search(view, pods, w);
  return !last.empty();
}

} // namespace troupe::authz

// ServiceAccount: which account a pod runs as, and what that brings into the pod.
#include "actors/api/admission/parts.hpp"
#include "actors/api/pipeline/change.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace troupe::admission {
namespace {

constexpr auto usual_account = "default";
constexpr auto token_path = "/var/run/secrets/kubernetes.io/serviceaccount";
constexpr std::string_view token_volume = "kube-api-access-";
constexpr auto only_mountable = "kubernetes.io/enforce-mountable-secrets";
/// An hour and seven seconds: a kubelet takes the seven as the sign that nobody chose the hour.
constexpr std::int64_t token_seconds = 3607;

/// The account as a tree, with the predicate that it stays as it is. Fails with forbidden; the one
/// that every namespace has is on its way when it is not there: whoever asks may wait for it.
result<json> find_account(admission& a, const std::string& name) {
  auto account = read_for(a, "", "serviceaccounts", a.request.ns, name);
  if (account.is_object())
    return account;
  if (a.expected)
    *a.expected = name == usual_account;
  return forbid(a, "error looking up service account " + a.request.ns + "/" + name
                     + ": serviceaccount \"" + name + "\" not found");
}

/// The pod's own word first, then the account's; else yes.
bool automounts(const json& account, const json& spec) {
  for (const auto* one : {&spec, &account})
    if (const auto& said = member(*one, "automountServiceAccountToken"); said.is_boolean())
      return said.get<bool>();
  return true;
}

/// Token, CA and namespace, as one directory.
const json& token_source() {
  static const json field{{"apiVersion", "v1"}, {"fieldPath", "metadata.namespace"}};
  static const json out{
    {"defaultMode", 0644},
    {"sources",
     json::array(
       {{{"serviceAccountToken", {{"path", "token"}, {"expirationSeconds", token_seconds}}}},
        {{"configMap",
          {{"name", "kube-root-ca.crt"},
           {"items", json::array({{{"key", "ca.crt"}, {"path", "ca.crt"}}})}}}},
        {{"downwardAPI",
          {{"items", json::array({{{"path", "namespace"}, {"fieldRef", field}}})}}}}})}};
  return out;
}

bool mounts_something(const json& container) {
  for (const auto& m : member(container, "volumeMounts"))
    if (text_of(m, "mountPath") == token_path)
      return true;
  return false;
}

void mount_token(admission& a, json& spec) {
  std::string name;
  for (const auto& v : member(spec, "volumes"))
    if (auto own = text_of(v, "name"); own.starts_with(token_volume)) {
      name = own;
      break;
    }
  auto there = !name.empty();
  if (!there)
    name = pipeline::make_name(token_volume, a.env.random);
  auto needed = false;
  for (const char* list : {"initContainers", "containers"}) {
    auto all = spec.find(list);
    if (all == spec.end() || !all->is_array())
      continue;
    for (auto& c : *all)
      if (!mounts_something(c)) {
        c["volumeMounts"].push_back(
          {{"name", name}, {"readOnly", true}, {"mountPath", token_path}});
        needed = true;
      }
  }
  if (needed && !there)
    spec["volumes"].push_back({{"name", name}, {"projected", token_source()}});
  a.default_again |= needed;
}

std::set<std::string> secret_names(const json& account, const char* list) {
  std::set<std::string> out;
  for (const auto& s : member(account, list))
    out.insert(text_of(s, "name"));
  return out;
}

/// Whether the annotation says so, in whatever way Go's ParseBool takes as true.
bool enforces(const json& account) {
  constexpr std::array<std::string_view, 6> yes{"1", "t", "T", "true", "TRUE", "True"};
  auto said = text_of(member(member(account, "metadata"), "annotations"), only_mountable);
  return std::find(yes.begin(), yes.end(), said) != yes.end();
}

/// What a container of that sort takes from Secrets is among `mountable`.
result<void> check_variables(const admission& a, const json& spec, const char* list,
                             const char* called, const json& account) {
  auto owner = text_of(member(account, "metadata"), "name");
  const auto mountable = secret_names(account, "secrets");
  for (const auto& c : member(spec, list))
    for (const auto& e : member(c, "env")) {
      const auto& ref = member(member(e, "valueFrom"), "secretKeyRef");
      auto secret = text_of(ref, "name");
      if (ref.is_object() && !mountable.contains(secret))
        return forbid(a, std::string{called} + " " + text_of(c, "name") + " with envVar "
                           + text_of(e, "name") + " referencing secret.secretName=\"" + secret
                           + "\" is not allowed because service account " + owner
                           + " does not reference that secret");
    }
  return {};
}

result<void> check_secrets(const admission& a, const json& spec, const json& account) {
  auto owner = text_of(member(account, "metadata"), "name");
  const auto mountable = secret_names(account, "secrets");
  for (const auto& v : member(spec, "volumes")) {
    const auto& source = member(v, "secret");
    auto secret = text_of(source, "secretName");
    if (source.is_object() && !mountable.contains(secret))
      return forbid(a, "volume with secret.secretName=\"" + secret
                         + "\" is not allowed because service account " + owner
                         + " does not reference that secret");
  }
  CHECK_RETURN(check_variables(a, spec, "initContainers", "init container", account));
  CHECK_RETURN(check_variables(a, spec, "containers", "container", account));
  const auto& pulls = member(spec, "imagePullSecrets");
  const auto pullable = secret_names(account, "imagePullSecrets");
  for (std::size_t i = 0; i < pulls.size(); ++i)
    if (auto secret = text_of(pulls[i], "name"); !pullable.contains(secret))
      return forbid(a, "imagePullSecrets[" + std::to_string(i) + "].name=\"" + secret
                         + "\" is not allowed because service account " + owner
                         + " does not reference that imagePullSecret");
  return {};
}

bool takes_secrets(const json& spec) {
  if (!member(spec, "imagePullSecrets").empty())
    return true;
  for (const auto& v : member(spec, "volumes")) {
    if (member(v, "secret").is_object())
      return true;
    for (const auto& s : member(member(v, "projected"), "sources"))
      if (s.contains("secret"))
        return true;
  }
  auto taken = false;
  each_container(spec, [&](const json& c, std::string_view) {
    for (const auto& e : member(c, "env"))
      taken |= member(member(e, "valueFrom"), "secretKeyRef").is_object();
    for (const auto& e : member(c, "envFrom"))
      taken |= e.contains("secretRef");
  });
  return taken;
}

/// A mirror pod shows what a node runs by itself: it is nobody's in the API.
result<void> check_mirror(const admission& a, const json& spec) {
  if (!text_of(spec, "serviceAccountName").empty())
    return forbid(a, "a mirror pod may not reference service accounts");
  if (takes_secrets(spec))
    return forbid(a, "a mirror pod may not reference secrets");
  for (const auto& v : member(spec, "volumes"))
    for (const auto& s : member(member(v, "projected"), "sources"))
      if (s.contains("serviceAccountToken"))
        return forbid(a, "a mirror pod may not use ServiceAccountToken volume projections");
  return {};
}

result<void> set_account(admission& a) {
  auto* spec = new_pod_spec(a);
  if (!spec || is_mirror(*a.object))
    return {};
  auto name = text_of(*spec, "serviceAccountName");
  if (name.empty())
    name = text_of(*spec, "serviceAccount");
  if (name.empty())
    name = usual_account;
  (*spec)["serviceAccountName"] = name;
  (*spec)["serviceAccount"] = name; // the old name of the field; clients read either
  OR_RETURN(auto account, find_account(a, name));
  if (automounts(account, *spec))
    mount_token(a, *spec);
  if (const auto& pulls = member(account, "imagePullSecrets");
      member(*spec, "imagePullSecrets").empty() && !pulls.empty())
    for (const auto& p : pulls)
      (*spec)["imagePullSecrets"].push_back({{"name", text_of(p, "name")}});
  return {};
}

result<void> check_account(admission& a) {
  if (auto* spec = new_pod_spec(a)) {
    if (is_mirror(*a.object))
      return check_mirror(a, *spec);
    OR_RETURN(auto account, find_account(a, text_of(*spec, "serviceAccountName")));
    return enforces(account) ? check_secrets(a, *spec, account) : result<void>{};
  }
  if (!a.object || !a.of.group.empty() || a.of.plural != "pods"
      || a.request.subresource != "ephemeralcontainers")
    return {};
  const auto& spec = member(*a.object, "spec");
  OR_RETURN(auto account, find_account(a, text_of(spec, "serviceAccountName")));
  return enforces(account)
           ? check_variables(a, spec, "ephemeralContainers", "ephemeral container", account)
           : result<void>{};
}

} // namespace

admission_plugin service_account() {
  return {.name = "ServiceAccount", .mutate = set_account, .validate = check_account};
}

} // namespace troupe::admission

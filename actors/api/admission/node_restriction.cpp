// NodeRestriction: what a node may write into the objects that it may write at all.
#include "actors/api/admission/parts.hpp"
#include "actors/api/auth/node_rules.hpp"
#include "actors/api/auth/pod_references.hpp"
#include "actors/api/pipeline/access.hpp"
#include "config/api/peek.hpp"
#include "config/api/tree.hpp"
#include "config/codec/base64.hpp"
#include "config/pki/certificate.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace troupe::admission {
namespace {

constexpr auto mirror = "kubernetes.io/config.mirror";

std::string name_of(const admission& a) {
  return text_of(member(a.object ? *a.object : *a.old, "metadata"), "name");
}

/// Whether a member is the same before and after; an empty one is none.
bool same(const json& a, const json& b, const char* part, const char* key) {
  const auto& before = member(member(a, part), key);
  const auto& after = member(member(b, part), key);
  return before == after || (before.empty() && after.empty());
}

/// The owner of a mirror pod, if it has one, is the Node that makes it.
result<void> check_owner(const admission& a, const std::string& node) {
  const auto& owners = member(member(*a.object, "metadata"), "ownerReferences");
  if (owners.empty())
    return {};
  auto self = "node \"" + node + "\"";
  if (owners.size() > 1)
    return forbid(a, self + " can only create pods with a single owner reference set to itself");
  const auto& o = owners[0];
  if (text_of(o, "apiVersion") != "v1" || text_of(o, "kind") != "Node"
      || text_of(o, "name") != node)
    return forbid(a, self + " can only create pods with an owner reference set to itself");
  auto record = a.view.get("/registry/core/nodes/" + node);
  auto uid = record ? api::peek_text(record->value, {"metadata", "uid"}) : std::string{};
  if (text_of(o, "uid") != uid)
    return forbid(a, self + " UID mismatch: expected " + text_of(o, "uid") + " got " + uid);
  if (member(o, "controller") != json(true))
    return forbid(a,
                  self + " can only create pods with a controller owner reference set to itself");
  if (member(o, "blockOwnerDeletion") == json(true))
    return forbid(a, self + " must not set blockOwnerDeletion on an owner reference");
  return {};
}

result<void> create_pod(const admission& a, const std::string& node) {
  auto self = "node \"" + node + "\"";
  const auto& pod = *a.object;
  if (!member(member(member(pod, "metadata"), "annotations"), mirror).is_string())
    return forbid(a, "pod does not have \"" + std::string{mirror} + "\" annotation, " + self
                       + " can only create mirror pods");
  if (text_of(member(pod, "spec"), "nodeName") != node)
    return forbid(a, self + " can only create pods with spec.nodeName set to itself");
  CHECK_RETURN(check_owner(a, node));
  using authz::reference;
  for (auto [what, called] : {std::pair{reference::account, "a service account"},
                              {reference::secret, "secrets"},
                              {reference::config_map, "configmaps"},
                              {reference::claim, "persistentvolumeclaims"}})
    if (authz::refers_to(pod, what, {}))
      return forbid(a, self + " can not create pods that reference " + called);
  return {};
}

result<void> check_nodes_pod(const admission& a, const std::string& node) {
  if (a.what == operation::create)
    return create_pod(a, node);
  auto own = text_of(member(*a.old, "spec"), "nodeName") == node;
  if (a.what == operation::remove)
    return own ? result<void>{}
               : forbid(a, "node \"" + node
                             + "\" can only delete pods with spec.nodeName set to itself");
  if (a.request.subresource != "status")
    return forbid(a, "node \"" + node + "\" may update the status of pods only");
  if (!own)
    return forbid(a, "node \"" + node
                       + "\" can only update pod status for pods with spec.nodeName set to itself");
  if (!same(*a.old, *a.object, "metadata", "labels"))
    return forbid(a, "node \"" + node + "\" cannot update labels through pod status");
  return {};
}

/// Labels of Kubernetes' own that a kubelet sets, and those that are nobody's but the cluster's.
bool may_label(std::string_view key) {
  constexpr std::array<std::string_view, 13> own{"kubernetes.io/hostname",
                                                 "kubernetes.io/arch",
                                                 "kubernetes.io/os",
                                                 "beta.kubernetes.io/arch",
                                                 "beta.kubernetes.io/os",
                                                 "beta.kubernetes.io/instance-type",
                                                 "node.kubernetes.io/instance-type",
                                                 "topology.kubernetes.io/zone",
                                                 "topology.kubernetes.io/region",
                                                 "failure-domain.beta.kubernetes.io/zone",
                                                 "failure-domain.beta.kubernetes.io/region",
                                                 "failure-domain.kubernetes.io/zone",
                                                 "failure-domain.kubernetes.io/region"};
  if (std::find(own.begin(), own.end(), key) != own.end())
    return true;
  auto slash = key.find('/');
  if (slash == key.npos)
    return true;
  auto domain = key.substr(0, slash);
  auto within = [&](std::string_view of) {
    return domain == of || domain.ends_with("." + std::string{of});
  };
  if (within("node-restriction.kubernetes.io"))
    return false;
  if (within("kubelet.kubernetes.io") || within("node.kubernetes.io"))
    return true;
  return !within("kubernetes.io") && !within("k8s.io");
}

/// The labels that differ and that a node may not touch.
std::string touched(const json* old, const json& now) {
  static const json none = json::object();
  const auto& before = old ? member(member(*old, "metadata"), "labels") : none;
  const auto& after = member(member(now, "metadata"), "labels");
  std::set<std::string> wrong;
  for (const auto* side : {&before, &after})
    for (const auto& [key, value] : side->items())
      if (member(before, key) != member(after, key) && !may_label(key))
        wrong.insert(key);
  std::string out;
  for (const auto& key : wrong)
    out += (out.empty() ? "" : ", ") + key;
  return out;
}

result<void> check_node(const admission& a, const std::string& node) {
  auto self = "node \"" + node + "\"";
  if (name_of(a) != node)
    return forbid(a, self + " is not allowed to modify node \"" + name_of(a) + "\"");
  if (a.what == operation::remove)
    return {};
  if (auto wrong = touched(a.old, *a.object); !wrong.empty())
    return forbid(a, self
                       + (a.old ? " is not allowed to modify labels: "
                                : " is not allowed to set the following labels: ")
                       + wrong);
  if (!a.old)
    return {};
  if (!same(*a.old, *a.object, "spec", "taints"))
    return forbid(a, self + " is not allowed to modify taints");
  if (!same(*a.old, *a.object, "metadata", "ownerReferences"))
    return forbid(a, self + " is not allowed to modify ownerReferences");
  return {};
}

/// Of a claim a node reports how large its volume is, and how growing it goes.
result<void> check_claim_status(const admission& a, const std::string& node) {
  if (a.what != operation::update || a.request.subresource != "status")
    return forbid(a, "may only update PVC status");
  auto rest = [](json claim) {
    if (auto status = claim.find("status"); status != claim.end() && status->is_object()) {
      for (const char* own :
           {"capacity", "conditions", "allocatedResources", "allocatedResourceStatuses"})
        status->erase(own);
      if (status->empty())
        claim.erase(status);
    }
    return claim;
  };
  if (rest(*a.old) == rest(*a.object))
    return {};
  return forbid(a, "node \"" + node
                     + "\" is not allowed to update fields other than status.capacity and "
                       "status.conditions");
}

/// A node's certificates are asked for by that node alone.
result<void> check_signing_request(const admission& a, const std::string& node) {
  const auto& spec = member(*a.object, "spec");
  auto signer = text_of(spec, "signerName");
  if (signer != "kubernetes.io/kubelet-serving"
      && signer != "kubernetes.io/kube-apiserver-client-kubelet")
    return {};
  auto pem = codec::from_base64(text_of(spec, "request"));
  auto read = pki::signing_request::from_pem(pem.value_or(std::string{}));
  if (!read)
    return forbid(a, "unable to parse csr: " + read.error().message);
  auto own = "system:node:" + node;
  return read->about().who.name == own ? result<void>{}
                                       : forbid(a, "can only create a node CSR with CN=" + own);
}

/// The driver of the volume that a claim is bound to; empty: none.
std::string driver_of_claim(const admission& a, const std::string& claim) {
  auto text = [&](const std::string& key, api::path where) {
    auto record = a.view.get("/registry/core/" + key);
    return record ? api::peek_text(record->value, where) : std::string{};
  };
  auto volume =
    text("persistentvolumeclaims/" + a.request.ns + "/" + claim, {"spec", "volumeName"});
  return volume.empty() ? volume : text("persistentvolumes/" + volume, {"spec", "csi", "driver"});
}

std::string driver_of(const admission& a, const std::string& pod, const json& volume) {
  if (const auto& csi = member(volume, "csi"); csi.is_object())
    return text_of(csi, "driver");
  if (const auto& claim = member(volume, "persistentVolumeClaim"); claim.is_object())
    return driver_of_claim(a, text_of(claim, "claimName"));
  if (member(volume, "ephemeral").is_object())
    return driver_of_claim(a, pod + "-" + text_of(volume, "name"));
  return {};
}

/// Whether the driver wants tokens for that audience.
bool driver_wants(const admission& a, const std::string& driver, const std::string& audience) {
  auto record =
    driver.empty() ? nullptr : a.view.get("/registry/storage.k8s.io/csidrivers/" + driver);
  if (!record)
    return false;
  const auto tree = read_tree(record->value);
  const auto& wanted = member(member(tree, "spec"), "tokenRequests");
  return std::any_of(wanted.begin(), wanted.end(),
                     [&](const json& w) { return text_of(w, "audience") == audience; });
}

/// Whether one of the pod's volumes needs a token for that audience; empty: for the API.
bool pod_wants(const admission& a, const store::record& pod, const std::string& audience) {
  auto name = api::peek_text(pod.value, {"metadata", "name"});
  auto volumes = read_tree(api::peek_raw(pod.value, {"spec", "volumes"}).value_or("[]"));
  const api::tree_guard guard{volumes};
  for (const auto& volume : api::elements_of(volumes)) {
    for (const auto& source : member(member(volume, "projected"), "sources"))
      if (const auto& token = member(source, "serviceAccountToken");
          token.is_object() && text_of(token, "audience") == audience)
        return true;
    if (driver_wants(a, driver_of(a, name, volume), audience))
      return true;
  }
  return false;
}

/// A token for another audience than the pod's makes somebody else trust the node.
result<void> check_audience(const admission& a, const store::record& pod) {
  const auto& wanted = member(member(*a.object, "spec"), "audiences");
  if (wanted.size() > 1)
    return forbid(a, "node may only request 0 or 1 audiences");
  auto audience = wanted.empty() ? std::string{} : wanted[0].get<std::string>();
  if (pod_wants(a, pod, audience))
    return {};
  auto asks = authz::asks(a.request.from, "request-serviceaccounts-token-audience", "", audience,
                          a.request.ns, a.request.name);
  if (authz::decide(asks, a.view, *pipeline::policy_of(a.env, a.view)).allowed)
    return {};
  return forbid(a, a.request.from.name + " is not authorized to request tokens for audience \""
                     + audience + "\"");
}

/// A TokenRequest: for the node's own pods only, named with their uid.
result<void> check_token(const admission& a, const std::string& node) {
  const auto& ref = member(member(*a.object, "spec"), "boundObjectRef");
  if (text_of(ref, "kind") != "Pod" || text_of(ref, "name").empty())
    return forbid(a, "node requested token not bound to a pod");
  if (text_of(ref, "uid").empty())
    return forbid(a, "node requested token with a pod binding without a uid");
  auto pod = a.view.get("/registry/core/pods/" + a.request.ns + "/" + text_of(ref, "name"));
  if (!authz::is_bound(pod, node))
    return forbid(a, "node requested token bound to a pod scheduled on a different node");
  return check_audience(a, *pod);
}

result<void> restrict_node(admission& a) {
  auto node = authz::node_of(a.request.from);
  if (node.empty())
    return {};
  auto is = [&](std::string_view plural, std::string_view group = {}) {
    return a.of.plural == plural && a.of.group == group;
  };
  if (is("pods"))
    return check_nodes_pod(a, node);
  if (is("nodes"))
    return check_node(a, node);
  if (is("persistentvolumeclaims"))
    return check_claim_status(a, node);
  if (is("persistentvolumes") && a.old && a.object)
    for (const char* part : {"labels", "annotations", "finalizers", "ownerReferences"})
      if (!same(*a.old, *a.object, "metadata", part))
        return forbid(a, "node \"" + node + "\" is not allowed to modify " + part);
  if (is("serviceaccounts") && a.request.subresource == "token")
    return check_token(a, node);
  if (is("certificatesigningrequests", "certificates.k8s.io") && a.what == operation::create)
    return check_signing_request(a, node);
  if (is("leases", "coordination.k8s.io") && name_of(a) != node)
    return forbid(a, "can only access node lease with the same name as the requesting node");
  if (is("csinodes", "storage.k8s.io") && name_of(a) != node)
    return forbid(a, "can only access CSINode with the same name as the requesting node");
  return {};
}

} // namespace

admission_plugin node_restriction() {
  return {.name = "NodeRestriction", .validate = restrict_node};
}

} // namespace troupe::admission

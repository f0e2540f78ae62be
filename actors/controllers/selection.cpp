#include "actors/controllers/selection.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

struct known_name {
  std::string_view name;     // with "-controller" behind it
  std::string_view before{}; // its short name before Kubernetes 1.28, where that was another
};

constexpr known_name known_names[] = {
  {"bootstrap-signer", "bootstrapsigner"},
  {"certificatesigningrequest-approving", "csrapproving"},
  {"certificatesigningrequest-cleaner", "csrcleaner"},
  {"certificatesigningrequest-signing", "csrsigning"},
  {"cloud-node-lifecycle"},
  {"clusterrole-aggregation"},
  {"cronjob"},
  {"daemonset"},
  {"deployment"},
  {"device-taint-eviction"},
  {"disruption"},
  {"endpoints", "endpoint"},
  {"endpointslice"},
  {"endpointslice-mirroring", "endpointslicemirroring"},
  {"ephemeral-volume"},
  {"garbage-collector", "garbagecollector"},
  {"horizontal-pod-autoscaler", "horizontalpodautoscaling"},
  {"job"},
  {"kube-apiserver-serving-clustertrustbundle-publisher"},
  {"legacy-serviceaccount-token-cleaner", "legacy-service-account-token-cleaner"},
  {"local-storage-class"}, // Troupe's own
  {"namespace"},
  {"node-ipam", "nodeipam"},
  {"node-lifecycle", "nodelifecycle"},
  {"node-route", "route"},
  {"persistentvolume-attach-detach", "attachdetach"},
  {"persistentvolume-binder"},
  {"persistentvolume-expander"},
  {"persistentvolume-protection", "pv-protection"},
  {"persistentvolumeclaim-protection", "pvc-protection"},
  {"pod-garbage-collector", "podgc"},
  {"podcertificaterequest-cleaner"},
  {"podcheckpoint"},
  {"replicaset"},
  {"replicationcontroller"},
  {"resourceclaim", "resource-claim"},
  {"resourcequota"},
  {"root-ca-certificate-publisher", "root-ca-cert-publisher"},
  {"selinux-warning"},
  {"service-cidr"},
  {"service-lb", "service"},
  {"serviceaccount"},
  {"serviceaccount-token"},
  {"statefulset"},
  {"storage-version-migrator"},
  {"storageversion-garbage-collector", "storage-version-gc"},
  {"taint-eviction"},
  {"token-cleaner", "tokencleaner"},
  {"ttl"},
  {"ttl-after-finished"},
  {"validatingadmissionpolicy-status"},
  {"volumeattributesclass-protection"},
};

/// As the table has it; empty: there is none.
std::string_view found(std::string_view given) {
  constexpr std::string_view tail = "-controller";
  if (given.ends_with(tail))
    given.remove_suffix(tail.size());
  const auto* at =
    std::find_if(std::begin(known_names), std::end(known_names), [&](const known_name& k) {
      return !given.empty() && (k.name == given || k.before == given);
    });
  return at == std::end(known_names) ? std::string_view{} : at->name;
}

} // namespace

bool is_controller(std::string_view name) { return found(name) == name && !name.empty(); }

result<selection> selection::from(const std::vector<std::string>& setting) {
  selection out;
  out.others_ = false;
  for (const auto& word : setting) {
    if (word == "*") {
      out.others_ = true;
      continue;
    }
    auto off = word.starts_with('-');
    auto name = found(std::string_view{word}.substr(off ? 1 : 0));
    if (name.empty())
      return failure{.reason = reason::invalid,
                     .message = "read the setting controllers: '" + word
                                + "' names no controller; it takes *, NAME and -NAME, with "
                                  "Kubernetes' names, such as deployment or node-lifecycle"};
    // The first word about a controller counts.
    if (!out.on_.contains(name) && !out.off_.contains(name))
      (off ? out.off_ : out.on_).emplace(name);
  }
  return out;
}

bool selection::runs(std::string_view name) const {
  return on_.contains(name) || (others_ && !off_.contains(name));
}

} // namespace troupe::control

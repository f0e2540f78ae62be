// PersistentVolumeClaims and PersistentVolumes.
#include "actors/why/situations.hpp"
#include "config/api/views/local_volume.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

std::string phase_of(const json& o) { return text(o, {"status", "phase"}); }
std::string class_of(const json& claim) { return text(claim, {"spec", "storageClassName"}); }

/// Pods that name the claim; `placed`: only those with a node, who keep it from going.
std::vector<std::string> users_of(const facts& f, const json& claim, bool placed = false) {
  std::vector<std::string> out;
  for (const auto* pod : all(f, "pods", namespace_of(claim)))
    for (const auto& v : list(*pod, {"spec", "volumes"}))
      if (text(v, {"persistentVolumeClaim", "claimName"}) == name_of(claim)
          && !(placed && text(*pod, {"spec", "nodeName"}).empty())) {
        out.push_back(name_of(*pod));
        break;
      }
  return out;
}

const json* class_object(const facts& f, const json& claim) {
  return find(f, "storageclasses", "", class_of(claim));
}

/// Volumes that nobody has and that would do, as far as class, size and access modes go.
std::vector<std::string> free_volumes(const facts& f, const json& claim) {
  std::vector<std::string> out;
  for (const auto* v : all(f, "persistentvolumes", ""))
    if (at(*v, {"spec", "claimRef"}).is_null() && class_of(*v) == class_of(claim)) {
      const auto& offered = list(*v, {"spec", "accessModes"});
      const auto& modes = list(claim, {"spec", "accessModes"});
      if (std::all_of(modes.begin(), modes.end(), [&](const json& m) {
            f.limit.keep();
            return std::find(offered.begin(), offered.end(), m) != offered.end();
          }))
        out.push_back(name_of(*v));
    }
  return out;
}

} // namespace

std::optional<finding> claim_in_use(const facts& f, const json& o) {
  auto users = users_of(f, o, true);
  if (!is_deleted(o) || users.empty())
    return std::nullopt;
  return finding{
    .says = "is being deleted and stays as long as a pod uses it: " + listed(users),
    .evidence = {"finalizer kubernetes.io/pvc-protection; deleted "
                 + ago(f, time(o, {"metadata", "deletionTimestamp"}))},
    .change = {"delete the pod: kubectl delete pod " + users.front() + " -n " + namespace_of(o)}};
}

std::optional<finding> claim_lost(const facts&, const json& o) {
  if (phase_of(o) != "Lost")
    return std::nullopt;
  auto volume = text(o, {"spec", "volumeName"});
  return finding{.says =
                   "has lost its volume: PersistentVolume " + volume + " does not exist any more",
                 .evidence = {"status.phase: Lost; spec.volumeName: " + volume},
                 .change = {"create the PersistentVolume " + volume
                            + " again if its data is still there, or make a new claim"}};
}

std::optional<finding> claim_class(const facts& f, const json& o) {
  auto name = class_of(o);
  if (phase_of(o) == "Bound" || is_deleted(o) || name.empty()
      || !is_missing(f, "storageclasses", "", name) || !free_volumes(f, o).empty())
    return std::nullopt;
  std::vector<std::string> there;
  for (const auto* c : all(f, "storageclasses", ""))
    there.push_back(name_of(*c));
  return finding{
    .says = "waits for a volume of the class " + name + ", which does not exist",
    .evidence = {"spec.storageClassName: " + name,
                 there.empty() ? "there are no storage classes" : "there are " + listed(there, 5)},
    .change = {"create the StorageClass " + name + ", or make the claim anew with another class"}};
}

std::optional<finding> claim_waits_for_pod(const facts& f, const json& o) {
  const auto* of = class_object(f, o);
  if (phase_of(o) == "Bound" || is_deleted(o) || of == nullptr
      || text(*of, {"volumeBindingMode"}) != "WaitForFirstConsumer" || !users_of(f, o).empty())
    return std::nullopt;
  return finding{.says = "waits until a pod uses it: its class " + class_of(o)
                         + " makes volumes only then",
                 .evidence = {"volumeBindingMode: WaitForFirstConsumer; no pod names the claim"},
                 .change = {"start a pod that uses the claim"}};
}

std::optional<finding> claim_unbound(const facts& f, const json& o) {
  if (phase_of(o) == "Bound" || is_deleted(o))
    return std::nullopt;
  auto maker =
    class_object(f, o) == nullptr ? std::string{} : text(*class_object(f, o), {"provisioner"});
  auto free = free_volumes(f, o);
  finding out{.says = "waits for a volume: none that is free suits it",
              .evidence = {"status.phase: " + phase_of(o)},
              .change = {"create a PersistentVolume of its class, size and access modes, or make "
                         "the claim anew with the class troupe-local"}};
  if (!free.empty())
    out.evidence.push_back("free PersistentVolumes of its class: " + listed(free));
  auto events = "kubectl describe pvc " + name_of(o) + " -n " + namespace_of(o);
  auto users = users_of(f, o);
  if (auto named = text(o, {"spec", "volumeName"}); !named.empty()) {
    out.says = "waits for the volume " + named + ", which is missing, taken or does not suit it";
    out.change = {events};
  } else if (maker.empty() || maker == "kubernetes.io/no-provisioner") {
    return out;
  } else if (text(*class_object(f, o), {"volumeBindingMode"}) == "WaitForFirstConsumer"
             && text(o, {"metadata", "annotations", "volume.kubernetes.io/selected-node"}).empty()
             && !users.empty()) {
    out.says = "waits until the scheduler finds a node for pod " + users.front();
    out.change = {users_of(f, o, true).empty()
                    ? "troupe why pod/" + users.front() + " -n " + namespace_of(o)
                    : "give the pod a nodeSelector: with spec.nodeName it passes the scheduler by"};
  } else {
    out.says = "waits for the provisioner " + maker + " to make its volume";
    out.change = {"see that it runs, and what it says: " + events};
  }
  return out;
}

std::optional<finding> claim_outgrown(const facts& f, const json& o) {
  constexpr duration current_for = 15min; // its node repeats the event every 10 minutes
  const auto* last = event_of(f, o, {"ClaimOverSize", "ClaimFull", "ClaimWithinSize"});
  if (last == nullptr || text(*last, {"reason"}) == "ClaimWithinSize"
      || f.now - time_of_event(*last).value_or(instant{}) > current_for)
    return std::nullopt;
  auto size = text(o, {"status", "capacity", "storage"});
  return finding{.says = text(*last, {"reason"}) == "ClaimFull"
                           ? "is full: writes beyond its " + size + " fail"
                           : "uses more than its " + size + " and can fill its node's disk",
                 .evidence = {told(f, *last)},
                 .change = {"delete data in it",
                            "or raise its size: kubectl patch pvc " + name_of(o) + " -n "
                              + namespace_of(o)
                              + R"( -p '{"spec":{"resources":{"requests":{"storage":"SIZE"}}}}')"}};
}

std::optional<finding> claim_bound(const facts& f, const json& o) {
  if (phase_of(o) != "Bound")
    return std::nullopt;
  auto users = users_of(f, o);
  return finding{.says = "is bound to volume " + text(o, {"spec", "volumeName"}),
                 .evidence = {users.empty() ? "no pod uses it" : "used by pod " + listed(users)},
                 .change = {}};
}

std::optional<finding> volume_in_use(const facts& f, const json& o) {
  auto claim = text(o, {"spec", "claimRef", "name"});
  if (!is_deleted(o) || claim.empty())
    return std::nullopt;
  if (auto node = text(o, {"spec", "csi", "volumeAttributes", "node"});
      phase_of(o) == "Released" && text(o, {"spec", "csi", "driver"}) == local_volume::driver)
    return finding{.says = "is being deleted and stays until " + node + " has removed its directory",
                   .evidence = {std::string{"finalizer "} + local_volume::finalizer},
                   .change = {"kubectl describe pv " + name_of(o), "troupe why node/" + node}};
  auto ns = text(o, {"spec", "claimRef", "namespace"});
  return finding{.says =
                   "is being deleted and stays as long as claim " + ns + "/" + claim + " has it",
                 .evidence = {"finalizer kubernetes.io/pv-protection; deleted "
                              + ago(f, time(o, {"metadata", "deletionTimestamp"}))},
                 .change = {"kubectl delete pvc " + claim + " -n " + ns}};
}

std::optional<finding> volume_released(const facts&, const json& o) {
  if (phase_of(o) != "Released")
    return std::nullopt;
  return finding{
    .says = "serves nobody: the claim that had it is gone, and its data may be somebody's",
    .evidence = {"status.phase: Released; spec.claimRef: "
                 + text(o, {"spec", "claimRef", "namespace"}) + "/"
                 + text(o, {"spec", "claimRef", "name"})},
    .change = {"when the data may go: take out spec.claimRef, and another claim may have it"}};
}

std::optional<finding> volume_state(const facts&, const json& o) {
  auto claim = text(o, {"spec", "claimRef", "name"});
  return finding{.says = claim.empty()
                           ? "is free: no claim has it"
                           : "belongs to claim " + text(o, {"spec", "claimRef", "namespace"}) + "/"
                               + claim,
                 .evidence = {"status.phase: " + (phase_of(o).empty() ? "(none)" : phase_of(o))},
                 .change = {}};
}

} // namespace troupe::why

#include "actors/controllers/stateful_set/claims.hpp"

#include "actors/controllers/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::stateful_set {
namespace {

using nlohmann::json;

std::string claim_name(const view& set, const claim_template& from, std::int64_t ordinal) {
  return from.name + '-' + set.pod_name(ordinal);
}

bool is_pod(const api::owner& owner, const view& set, std::int64_t ordinal) {
  return owner.kind == workload::pods.name && owner.name == set.pod_name(ordinal);
}

/// It belongs to a pod that was scaled away, or to an earlier set of this name: the garbage
/// collector is about to take it.
bool is_given_up(const api::metadata& claim, const view& set, std::int64_t ordinal) {
  return std::any_of(claim.owners.begin(), claim.owners.end(), [&](const auto& owner) {
    bool earlier = owner.kind == workload::stateful_sets.name && owner.name == set.meta.name
                   && owner.uid != set.meta.uid;
    return earlier || is_pod(owner, set, ordinal);
  });
}

void create_claim(const view& set, const claim_template& from, std::int64_t ordinal,
                  workload::parent& by) {
  auto name = claim_name(set, from, ordinal);
  auto claim = by.child(workload::claims, json::parse(from.body), name);
  if (!set.claims_go_with_set)
    claim["metadata"].erase("ownerReferences");
  for (const auto& [key, value] : set.match_labels)
    claim["metadata"]["labels"][key] = value;
  auto whose = " Pod " + set.pod_name(ordinal) + " in StatefulSet " + set.meta.name;
  by.warn_of_trouble("FailedCreate", "create Claim " + name + " for" + whose + " failed error: ");
  by.create(workload::claims, claim);
  by.say("SuccessfulCreate", "create Claim " + name + whose + " success");
}

/// `pod`: null where the ordinal has none; such a claim only loses owners that the policy rules
/// out.
std::vector<api::owner> owners_for(const api::metadata& claim, const view& set,
                                   std::int64_t ordinal, const views::pod* pod,
                                   const workload::parent& by) {
  auto out = claim.owners;
  std::erase_if(out, [&](const api::owner& owner) {
    if (owner.uid == set.meta.uid)
      return pod != nullptr || !set.claims_go_with_set;
    return is_pod(owner, set, ordinal) && (pod != nullptr || !set.claims_go_with_scale);
  });
  bool foreign =
    std::any_of(out.begin(), out.end(), [](const auto& owner) { return owner.controller; });
  if (pod == nullptr || foreign)
    return out;
  if (set.claims_go_with_scale && !set.wants(ordinal))
    out.push_back(control::controlled_by(pod->meta, "v1", workload::pods.name));
  else if (set.claims_go_with_set)
    out.push_back(by.reference());
  return out;
}

} // namespace

bool provide_claims(const observed& o, std::int64_t ordinal, workload::parent& by) {
  bool usable = true;
  for (const auto& from : o.set.claims) {
    if (by.full())
      return false;
    auto found = o.claims.find(claim_name(o.set, from, ordinal));
    if (found == o.claims.end())
      create_claim(o.set, from, ordinal, by);
    else if (found->second->meta.deleted)
      by.warn("FailedCreate", "create Pod " + o.set.pod_name(ordinal) + " in StatefulSet "
                                + o.set.meta.name + " failed error: pvc " + found->first
                                + " is being deleted");
    else if (!is_given_up(found->second->meta, o.set, ordinal))
      continue;
    usable = false;
  }
  return usable;
}

void retain_claims(const observed& o, const members& pods, workload::parent& by) {
  for (const auto& [name, claim] : o.claims) {
    auto ordinal = o.set.ordinal_of_claim(name);
    if (!ordinal || claim->meta.deleted)
      continue;
    auto pod = pods.find(*ordinal);
    const auto& had = claim->meta.owners;
    auto owners =
      owners_for(claim->meta, o.set, *ordinal, pod == pods.end() ? nullptr : pod->second, by);
    if (std::is_permutation(owners.begin(), owners.end(), had.begin(), had.end()))
      continue;
    by.confirm();
    by.order(control::patch{.at = control::exactly(workload::claims.of, claim->meta),
                            .body = control::owners_patch(owners)});
  }
}

void mount_claims(const view& set, std::int64_t ordinal, json& spec) {
  if (set.claims.empty())
    return;
  auto volumes = json::array();
  for (const auto& from : set.claims)
    volumes.push_back({{"name", from.name},
                       {"persistentVolumeClaim", {{"claimName", claim_name(set, from, ordinal)}}}});
  for (const auto& volume : spec["volumes"]) {
    auto name = volume.find("name");
    if (name == volume.end() || !name->is_string()
        || !set.claim_names.contains(name->get<std::string>()))
      volumes.push_back(volume);
  }
  spec["volumes"] = std::move(volumes);
}

} // namespace troupe::stateful_set

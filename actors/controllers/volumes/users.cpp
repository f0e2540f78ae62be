#include "actors/controllers/volumes/users.hpp"

#include "actors/controllers/volume_protection/plan.hpp"
#include "config/api/peek.hpp"

namespace troupe::persistent {

void filing::set(const std::string& under, const std::string& name, bool filed) {
  auto& names = all_[under];
  if (filed)
    names.insert(name);
  else
    names.erase(name);
  if (names.empty())
    all_.erase(under);
}

const std::set<std::string>& filing::of(const std::string& under) const {
  static const std::set<std::string> none;
  auto at = all_.find(under);
  return at == all_.end() ? none : at->second;
}

std::set<std::string> claim_users::change(const api::object_ptr& now,
                                          const api::object_ptr& before) {
  std::set<std::string> out;
  const bool same = now && before && now->meta.uid == before->meta.uid;
  if (now && !same)
    if (auto raw = api::peek_raw(*now->body, {"spec", "volumes"});
        raw && (raw->find("Claim") != raw->npos || raw->find("ephemeral") != raw->npos))
      claiming_.insert(now->meta.uid);
  for (const auto& pod : {before, now})
    if (pod && may_claim(*pod))
      for (const auto& claim : volume_protection::claims_of(*pod))
        set(*out.insert(pod->meta.ns + '/' + claim).first, pod->meta.name, pod == now);
  if (before && !same)
    claiming_.erase(before->meta.uid);
  return out;
}

} // namespace troupe::persistent

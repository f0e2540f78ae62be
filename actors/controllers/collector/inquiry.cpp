#include "actors/controllers/collector/inquiry.hpp"

#include "actors/controllers/aggregated/local.hpp"
#include "actors/controllers/aggregated/mirror.hpp"

namespace troupe::collector {

void inquiry::learn(graph& g, const control::resource& of, const api::object_ptr& now,
                    const api::object_ptr& before) {
  if (now && of == aggregated::services) {
    servers_.erase(now->meta.name);
    if (aggregated::is_remote(*now))
      servers_[now->meta.name] = now->meta.uid;
  }
  auto mirrored = [](const api::object_ptr& o) { return o->kind == aggregated::mirrored_kind; };
  // some servers show objects of other kinds once more, under the same uid
  auto counts = [&](const api::object_ptr& o) {
    if (!mirrored(o))
      return true;
    const auto* other = g.shown(o->meta.uid);
    return !o->meta.uid.empty() && (other == nullptr || *other == of);
  };
  if (before && (!now || now->meta.uid != before->meta.uid) && counts(before))
    mirrored(before) ? g.lost(before->meta.uid) : g.gone(before->meta.uid);
  if (now && counts(now))
    g.put(of, now->meta);
}

bool inquiry::kept_elsewhere(const control::resource& of) const {
  return !servers_.empty() && servers_.contains(aggregated::service_name(of.group, of.version));
}

std::vector<inquiry::question> inquiry::questions(graph& g, const followed& version_of) {
  auto out = std::exchange(due_, {});
  auto owners = g.questions();
  for (auto& [uid, who] : std::exchange(waiting_, {}))
    if (g.shown(uid) == nullptr && g.has_dependents(uid))
      owners.push_back(std::move(who));
  for (auto& who : owners) {
    auto of = kept_elsewhere(who.of) ? version_of(who.of) : who.of;
    if (of)
      out.push_back({{*of, who.ns, who.name, who.uid}});
    else
      waiting_[who.uid] = who;
  }
  return out;
}

void inquiry::hear(graph& g, const question& q, bool yes) {
  if (!q.about.empty()) {
    auto owner = not_found_.extract(q.about);
    if (yes && owner)
      g.absent(owner.mapped());
    else
      waiting_.insert(std::move(owner));
  } else if (!yes && kept_elsewhere(q.who.of)) {
    auto name = aggregated::service_name(q.who.of.group, q.who.of.version);
    not_found_[q.who.uid] = q.who;
    due_.push_back({{aggregated::services, {}, name, servers_.at(name)}, q.who.uid});
  } else if (!yes) {
    g.absent(q.who);
  }
}

} // namespace troupe::collector

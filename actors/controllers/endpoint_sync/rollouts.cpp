#include "actors/controllers/endpoint_sync/rollouts.hpp"

#include "config/api/peek.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::endpoint_sync {
namespace {

/// 0 when it is absent.
std::int64_t number_at(std::string_view body, api::path where) {
  const auto text = api::peek_raw(body, where).value_or("0");
  std::int64_t out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

bool takes_pods(const control::cache& c, const control::action& a) {
  if (const auto* removal = std::get_if<control::remove>(&a)) {
    const auto& [of, ns, name, uid, version] = removal->at;
    const auto pod =
      of == control::of::pods ? c.shared_view<views::pod>(of, c.get(of, ns, name)) : nullptr;
    return pod && pod->ready();
  }
  const auto* change = std::get_if<control::patch>(&a);
  if (change == nullptr || change->at.of != control::of::replica_sets
      || !api::peek_raw(change->body, {"spec", "replicas"}))
    return false;
  const auto set = c.get(change->at.of, change->at.ns, change->at.name);
  return set
         && number_at(change->body, {"spec", "replicas"})
              < number_at(*set->body, {"spec", "replicas"});
}

const control::target& target_of(const control::action& take) {
  const auto* change = std::get_if<control::patch>(&take);
  return change != nullptr ? change->at : std::get<control::remove>(take).at;
}

using takes_by_name = std::map<std::string, control::actions>;

/// The writes that take pods, each with the Events that follow it.
takes_by_name takes_in(const control::cache& c, const control::actions& plan) {
  takes_by_name out;
  control::actions* to = nullptr;
  for (const auto& a : plan) {
    if (!std::holds_alternative<control::emit>(a))
      to = takes_pods(c, a) ? &out[target_of(a).name] : nullptr;
    if (to != nullptr)
      to->push_back(a);
  }
  return out;
}

/// Of two takes from one object, that which takes less, with the preconditions of the later.
control::actions lesser_take(control::actions earlier, const control::actions& later) {
  auto* was = std::get_if<control::patch>(&*earlier.begin());
  const auto* is = std::get_if<control::patch>(&later.front());
  if (was == nullptr || is == nullptr
      || number_at(was->body, {"spec", "replicas"}) <= number_at(is->body, {"spec", "replicas"}))
    return later;
  was->at = is->at;
  return earlier;
}

/// The plan in its order. Of its `takes` only what is `granted` stays.
control::actions held_back(const control::cache& c, control::actions plan,
                           const takes_by_name& takes, const takes_by_name& granted) {
  control::actions out;
  bool in_take = false;
  for (auto& a : plan) {
    const bool is_event = std::holds_alternative<control::emit>(a);
    in_take = is_event ? in_take : takes_pods(c, a);
    if (!in_take) {
      out.push_back(std::move(a));
    } else if (!is_event) {
      const auto& from = target_of(a);
      if (const auto was = granted.find(from.name);
          was != granted.end() && target_of(was->second.front()).uid == from.uid
          && takes_pods(c, was->second.front()))
        out.append(lesser_take(was->second, takes.at(from.name)));
    }
  }
  return out;
}

/// Of these pods, about those that are ready. The others are dropped from `names`.
await_rules about_ready(const control::cache& c, const std::string& ns,
                        std::set<std::string>& names) {
  await_rules out;
  std::erase_if(names, [&](const std::string& name) {
    const auto& pods = control::of::pods;
    const auto pod = c.shared_view<views::pod>(pods, c.get(pods, ns, name));
    if (!pod || !pod->active() || !pod->ready())
      return true;
    out.pods.push_back(facts_of(*pod));
    return false;
  });
  return out;
}

} // namespace

const workload_kind* workload_of(const std::string& controller) {
  static const std::array<workload_kind, 3> all{{
    {"deployment", "Deployment", {"apps", "v1", "deployments"}, "updatedReplicas", "replicas"},
    {"statefulset", "StatefulSet", {"apps", "v1", "statefulsets"}, "updatedReplicas", "replicas"},
    {"daemonset",
     "DaemonSet",
     {"apps", "v1", "daemonsets"},
     "updatedNumberScheduled",
     "currentNumberScheduled"},
  }};
  for (const auto& one : all)
    if (controller == one.controller)
      return &one;
  return nullptr;
}

void rollouts::note(const control::cache& c, const api::metadata& pod, bool gone) {
  const auto* owner = all_.empty() ? nullptr : pod.controller();
  api::object_ptr set;
  if (owner != nullptr && owner->kind == "ReplicaSet" && kind_.of == control::of::deployments) {
    set = c.get(control::of::replica_sets, pod.ns, owner->name);
    owner = set ? set->meta.controller() : nullptr;
  }
  const auto at = owner == nullptr ? all_.end() : all_.find(control::key_of(pod.ns, owner->name));
  if (at == all_.end() || at->second.uid != owner->uid)
    return;
  if (gone)
    at->second.changed.erase(pod.name);
  else
    at->second.changed.insert(pod.name);
}

std::set<std::string> rollouts::pods_of(const control::cache& c, const api::metadata& owner) const {
  std::vector<std::string> parents{owner.uid};
  if (kind_.of == control::of::deployments)
    for (const auto& set : c.owned(control::of::replica_sets, owner.ns, owner.uid))
      parents.push_back(set->meta.uid);
  std::set<std::string> out;
  for (const auto& uid : parents)
    for (const auto& pod : c.owned(control::of::pods, owner.ns, uid))
      out.insert(pod->meta.name);
  return out;
}

control::emit rollouts::event(const api::metadata& owner, const char* reason,
                              std::string message) const {
  using enum control::emit::kind;
  return {.about = control::at(kind_.of, owner),
          .api_version = "apps/v1",
          .object_kind = kind_.kind,
          .what = std::string_view{reason} == unconfirmed_reason ? warning : normal,
          .reason = reason,
          .message = std::move(message)};
}

control::actions rollouts::end_hold(const api::metadata& owner, rollout& r) const {
  const auto was = std::exchange(r.held, std::nullopt).value_or(hold{});
  if (!was.missing.empty())
    return {event(owner, unconfirmed_reason,
                  "The rollout goes on, but its new pods may be missing from service rules: no "
                  "confirmation from "
                    + was.missing + " within endpointSyncLimit")};
  if (was.announced)
    return {event(owner, confirmed_reason, "The nodes' service rules have the new pods")};
  return {};
}

rollouts::verdict rollouts::judge(const control::cache& c, const std::string& key,
                                  control::actions plan, instant now) {
  const bool is_step = std::ranges::any_of(plan, [&](const auto& a) { return takes_pods(c, a); });
  if (!is_step && !all_.contains(key))
    return {std::move(plan), {}};
  const auto [ns, name] = control::parts_of(key);
  const auto owner = c.get(kind_.of, ns, name);
  if (!owner
      || number_at(*owner->body, {"status", kind_.updated})
           >= number_at(*owner->body, {"status", kind_.present})) {
    all_.erase(key);
    return {std::move(plan), {}};
  }
  const auto& meta = owner->meta;
  auto& r = all_[key];
  if (r.uid != meta.uid)
    r = {.uid = meta.uid, .changed = pods_of(c, meta)};
  verdict out;
  takes granted;
  if (r.held && r.held->confirmed) {
    granted = std::exchange(r.wished, {});
    out.plan = end_hold(meta, r);
  }
  std::optional<await_rules> question;
  if (is_step && r.asked.empty()) {
    r.asked = std::exchange(r.changed, {});
    question = about_ready(c, ns, r.asked);
  }
  const auto since = r.held ? r.held->since : now;
  if (!is_step || r.asked.empty() || now - since >= limit_) {
    if (is_step && !r.asked.empty() && r.held && r.held->missing.empty())
      r.held->missing = "the nodes";
    r.changed.merge(r.asked);
    r.asked.clear();
    if (is_step) // nothing is waited for twice
      r.changed.clear();
    r.round = 0;
    out.plan.append(end_hold(meta, r));
    out.plan.append(std::move(plan));
    return out;
  }
  auto wished = takes_in(c, plan);
  auto& held = r.held ? *r.held : r.held.emplace(hold{.since = now});
  if (now - since >= answer_within && !held.missing.empty() && !std::exchange(held.announced, true))
    out.plan.push_back(event(meta, waiting_reason,
                             "The rollout goes on once the nodes' service rules have its new pods: "
                             "waiting for "
                               + held.missing));
  out.plan.append(held_back(c, std::move(plan), wished, granted));
  out.plan.push_back(control::again{std::min<duration>(since + limit_ - now, answer_within)});
  if (question) {
    r.wished = std::move(wished);
    out.ask = std::move(question);
    out.round = r.round = ++rounds_;
  }
  return out;
}

void rollouts::answered(const std::string& key, std::uint64_t round, const rules_progress& said) {
  const auto at = all_.find(key);
  if (at == all_.end() || at->second.round != round)
    return;
  auto& r = at->second;
  if (!said.done)
    r.changed.merge(r.asked);
  r.asked.clear();
  if (r.held) {
    r.held->missing = said.missing;
    r.held->confirmed = said.done;
  }
}

} // namespace troupe::endpoint_sync

#include "actors/controllers/endpoint_sync/waits.hpp"

#include "config/base/effort.hpp"
#include "config/base/ip_range.hpp"

#include <algorithm>

namespace troupe::endpoint_sync {
namespace {

using control::cache;
using control::key_of;

std::optional<api::label_selector> followed_pods(const cache& c, const control::resource& of,
                                                 const api::object_ptr& o) {
  const auto service = c.shared_view<views::service>(of, o);
  if (!service || !follows_pods(*service))
    return std::nullopt;
  api::label_selector out;
  for (const auto& [key, value] : service->selector)
    out.all.push_back({key, api::label_requirement::test::in, {value}});
  return out;
}

/// In the slices of how many IP families a pod is that the Service selects, as endpoints::resolver
/// decides it.
std::size_t families_listing(const views::service& s, const pod_facts& pod) {
  auto is_served = [&](const std::string& ip) {
    return std::ranges::count(s.families, family_of(ip)) > 0;
  };
  auto is_there = [&](const views::service_port& p) {
    return p.target_name.empty()
           || std::ranges::count(pod.named_ports, p.target_name + '/' + p.protocol) > 0;
  };
  return std::ranges::any_of(s.ports, is_there)
           ? static_cast<std::size_t>(std::ranges::count_if(pod.addresses, is_served))
           : 0;
}

} // namespace

void listing::put(const std::string& name, std::shared_ptr<const views::endpoint_slice> slice) {
  if (const auto was = slices_.extract(name))
    for (const auto& e : was.mapped()->endpoints)
      for (auto [at, end] = places_.equal_range(e.target.uid); at != end;)
        at = at->second.is == &e ? places_.erase(at) : std::next(at);
  if (!slice)
    return;
  effort::visited(slice->endpoints.size());
  for (const auto& e : slice->endpoints)
    if (!e.target.uid.empty())
      places_.emplace(e.target.uid, place{slice.get(), &e});
  slices_.emplace(name, std::move(slice));
}

std::optional<revision> listing::shows(const pod_facts& pod, bool leaving,
                                       std::size_t families) const {
  std::optional<revision> out;
  std::set<std::string_view> types;
  for (auto [at, end] = places_.equal_range(pod.uid); at != end; ++at) {
    const auto& [slice, e] = at->second;
    // An older slice may be from before the pod became ready.
    const bool left = !e->ready && slice->meta.version > pod.version;
    if (!e->terminating && !(leaving ? left : e->ready))
      return std::nullopt;
    out = std::max(out.value_or(revision{}), slice->meta.version);
    types.insert(slice->address_type);
  }
  return types.size() < families ? std::nullopt : out;
}

waits::id waits::add(await_rules question) {
  const auto which = ++last_;
  const auto count = question.pods.size();
  for (std::size_t i = 0; i < count; ++i)
    doubted_.insert(
      *unlisted_.emplace(key_of(question.pods[i].ns, question.pods[i].uid), which, i).first);
  if (count == 0)
    listed_.emplace(revision{}, which);
  all_.emplace(which, wait{.question = std::move(question), .unlisted = count});
  return which;
}

void waits::remove(id which) {
  const auto was = all_.extract(which);
  if (!was)
    return;
  listed_.erase({was.mapped().needs, which});
  const auto& pods = was.mapped().question.pods;
  for (std::size_t i = 0; i < pods.size() && was.mapped().unlisted > 0; ++i) {
    const pod_of pod{key_of(pods[i].ns, pods[i].uid), which, i};
    unlisted_.erase(pod);
    doubted_.erase(pod);
  }
}

void waits::doubt(const std::string& prefix) {
  for (auto at = unlisted_.lower_bound({prefix, 0, 0});
       at != unlisted_.end() && std::get<0>(*at).starts_with(prefix); ++at)
    doubted_.insert(*at);
}

void waits::note(const cache& c, const control::resource& of, const api::object_ptr& now,
                 const api::object_ptr& before) {
  const auto& meta = (now ? now : before)->meta;
  if (of == control::of::services) {
    if (!now)
      listings_.forget(key_of(meta));
    return doubt(meta.ns + '/');
  }
  for (const auto& o : {now, before})
    if (const auto* owner = o ? o->meta.controller() : nullptr)
      listings_.note(key_of(meta.ns, owner->name), of, meta.name);
  if (unlisted_.empty())
    return;
  if (const auto slice = c.shared_view<views::endpoint_slice>(of, now ? now : before))
    for (const auto& e : slice->endpoints)
      if (!e.target.uid.empty())
        doubt(key_of(meta.ns, e.target.uid));
}

bool waits::is_listed(const cache& c, const pod_facts& pod, wait& in) {
  const auto& services = control::of::services;
  api::metadata who;
  who.ns = pod.ns;
  who.labels = pod.labels;
  std::set<std::string> selecting;
  c.add_selecting(services, followed_pods, who, selecting);
  for (const auto& key : selecting) {
    const auto service = c.shared_view<views::service>(
      services, c.get(services, pod.ns, control::parts_of(key).second));
    const auto families = service ? families_listing(*service, pod) : 0;
    if (families == 0)
      continue;
    const auto& uid = service->meta.uid;
    auto members = [&](const auto& add) {
      add(control::of::endpoint_slices, c.owned(control::of::endpoint_slices, pod.ns, uid));
    };
    auto enter = [&](listing& to, const control::resource& of, const std::string& name) {
      const auto o = c.get(of, pod.ns, name);
      const auto* owner = o ? o->meta.controller() : nullptr;
      const bool its_own = owner != nullptr && owner->uid == uid;
      to.put(name, its_own ? c.shared_view<views::endpoint_slice>(of, o) : nullptr);
    };
    const auto from =
      listings_.of(key, uid, members, enter).shows(pod, in.question.leaving, families);
    if (!from) {
      in.lacks = "the EndpointSlices of the Service " + service->meta.name;
      return false;
    }
    in.needs = std::max(in.needs, *from);
  }
  return true;
}

void waits::look(const cache& c, revision services) {
  for (const auto& pod : std::exchange(doubted_, {})) {
    effort::visited();
    const auto& [key, which, place] = pod;
    auto& in = all_.at(which);
    if (services < in.question.services || !is_listed(c, in.question.pods[place], in))
      continue;
    unlisted_.erase(pod);
    if (--in.unlisted == 0)
      listed_.emplace(in.needs, which);
  }
}

std::optional<waits::id> waits::next_done(revision confirmed) const {
  if (listed_.empty() || listed_.begin()->first > confirmed)
    return std::nullopt;
  return listed_.begin()->second;
}

std::optional<revision> waits::needs(id which) const {
  const auto& of = all_.at(which);
  return of.unlisted == 0 ? std::optional{of.needs} : std::nullopt;
}

} // namespace troupe::endpoint_sync

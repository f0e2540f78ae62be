#include "actors/kubelet/disks/upkeep.hpp"

#include "actors/kubelet/disks/calls.hpp"
#include "actors/kubelet/disks/overruns.hpp"
#include "actors/kubelet/disks/reports.hpp"

namespace troupe::kubelet::mounting {
namespace {

constexpr std::size_t most_removals = 4;  // at a time
constexpr std::uint32_t retry_rounds = 5; // of housekeeping, until a failed removal is tried again
constexpr std::uint32_t retell_rounds = 30; // likewise, until the drivers' listing is checked

using plugin_list = std::vector<csi::plugin>;

struct upkeep_state {
  upkeep_state() = default;
  settings with;
  client::informer_actor volumes;
  revision informed{};
  std::uint32_t rounds = 0;
  std::set<std::string> doomed; // volumes, as the informer has them
  std::set<std::string> due;    // of those, to be tried now
  std::set<std::string> removing;
  std::map<std::string, disks::local_claim> claims; // by volume
  bool claims_changed = false;                      // since the driver was told
  bool measuring = false;
  overruns sizes;
  bool looking = false;
  std::optional<plugin_list> told;
};
using upkeep_ptr = kernel::self_ptr<upkeep_actor, upkeep_state>;

result<api::object> object_in(const result<shared_bytes>& answer) {
  return answer ? api::parse_object(*answer, {}) : answer.error();
}

/// Only on the API's newest word: the policy may have been changed to Retain a moment ago.
void remove_volume(upkeep_ptr self, const std::string& name, const outcome_taker& then) {
  auto request = get_request(node_user(self->state.with.node), {"", "persistentvolumes", {}, name});
  call_api(self, std::move(request), [self, then](const result<shared_bytes>& answer) {
    const auto& with = self->state.with;
    auto object = object_in(answer);
    auto v = object ? views::volume::from(*object).value_or({}) : views::volume{};
    if (!is_doomed(v, with.node))
      return then({});
    // By its own name: a volume that was written by hand for another one's directory deletes none.
    auto job = [by = with.driver, own = v.meta.name] { return by->remove_directory(own); };
    kernel::run(*self, *with.pool, job, disk_deadline).then([self, v, then](const result<void>& r) {
      if (r)
        return call_all(self, {removed_report(v)}, then);
      self->tell(self->state.with.recorder,
                 happened{"PersistentVolume", "", v.meta.name, v.meta.uid, "", true,
                          "VolumeFailedDelete", r.error().message});
      then(r);
    });
  });
}

void remove_due(upkeep_ptr self) {
  auto& s = self->state;
  while (s.removing.size() < most_removals && !s.due.empty()) {
    auto name = s.due.extract(s.due.begin()).value();
    if (s.removing.insert(name).second)
      remove_volume(self, name, [self, name](const result<void>&) {
        self->state.removing.erase(name);
        remove_due(self);
      });
  }
}

void learn_volumes(upkeep_ptr self, const client::informed::news& news) {
  auto& s = self->state;
  s.informed = news.upto;
  if (news.whole) {
    s.doomed.clear();
    s.claims.clear();
  }
  s.claims_changed = s.claims_changed || news.whole || !news.events.empty();
  for (const auto& e : news.events) {
    auto v = views::volume::from(*e.of);
    if (e.what == api::event::kind::deleted || !v || v->holder.name.empty())
      s.claims.erase(e.of->meta.name);
    else
      s.claims[v->meta.name] = {v->handle,     v->holder.ns, v->holder.name,
                                v->holder.uid, v->bytes,     v->phase == "Bound"};
    if (e.what == api::event::kind::deleted || !v || !is_doomed(*v, s.with.node))
      s.doomed.erase(e.of->meta.name);
    else if (s.doomed.insert(v->meta.name).second)
      s.due.insert(v->meta.name);
  }
  remove_due(self);
}

void tell_plugins(upkeep_ptr self, const plugin_list& all, const outcome_taker& then) {
  auto own = [name = self->state.with.node](const char* group, const char* plural) {
    return get_request(node_user(name), {group, plural, {}, name});
  };
  call_api(self, own("", "nodes"), [=](const result<shared_bytes>& first) {
    call_api(self, own("storage.k8s.io", "csinodes"), [=](const result<shared_bytes>& second) {
      auto node = object_in(first);
      auto listed = object_in(second);
      if (!node || (!listed && listed.error().reason != reason::not_found))
        return then(node ? listed.error() : node.error());
      call_all(self, plugin_reports(*node, listed ? &*listed : nullptr, all), then);
    });
  });
}

void look_for_plugins(upkeep_ptr self) {
  auto& s = self->state;
  if (std::exchange(s.looking, true))
    return;
  auto job = [by = s.with.driver] { return result<plugin_list>{by->plugins()}; };
  kernel::run(*self, *s.with.pool, job, disk_deadline).then([self](const result<plugin_list>& all) {
    auto& state = self->state;
    state.looking =
      all && (state.told != *all || (!all->empty() && state.rounds % retell_rounds == 0));
    if (state.looking)
      tell_plugins(self, *all, [self, all](const result<void>& r) {
        self->state.looking = false;
        self->state.told = r ? std::optional{*all} : std::nullopt;
      });
  });
}

void measure_claims(upkeep_ptr self) {
  auto& s = self->state;
  if (std::exchange(s.claims_changed, false)) {
    std::vector<disks::local_claim> all;
    all.reserve(s.claims.size());
    for (const auto& [volume, claim] : s.claims)
      all.push_back(claim);
    s.with.driver->follow(all);
  }
  if (s.claims.empty() || std::exchange(s.measuring, true))
    return;
  auto job = [by = s.with.driver] {
    by->measure(disks::urgency::routine);
    return result<disks::claim_uses>{by->uses()};
  };
  kernel::run(*self, *s.with.pool, job, disk_deadline)
    .then([self](const result<disks::claim_uses>& all) {
      self->state.measuring = false;
      if (!all)
        return;
      for (const auto& e : self->state.sizes.news(*all, self->monotonic()))
        self->tell(self->state.with.recorder,
                   happened{"PersistentVolumeClaim", e.about.ns, e.about.name, e.about.uid, "",
                            e.warning, e.reason, e.message});
    });
}

void keep_house(upkeep_ptr self) {
  auto& s = self->state;
  self->tell(s.volumes, client::inform{self, s.informed});
  if (++s.rounds % retry_rounds == 0)
    s.due = s.doomed;
  remove_due(self);
  look_for_plugins(self);
  measure_claims(self);
  self->after(client::inform_every, housekeeping{});
}

upkeep_actor::behavior_type upkeep(upkeep_ptr self, settings with, client::informer_actor volumes) {
  self->state.with = std::move(with);
  self->state.volumes = std::move(volumes);
  self->after(0ns, housekeeping{});
  return {[self](const client::informed& m) { learn_volumes(self, *m.what); },
          [self](const housekeeping&) { keep_house(self); }};
}

} // namespace

upkeep_actor spawn_upkeep(const kernel::place& at, settings with, client::informer_actor volumes) {
  return kernel::spawn<upkeep_actor, upkeep_state>(at, upkeep, std::move(with), std::move(volumes));
}

} // namespace troupe::kubelet::mounting

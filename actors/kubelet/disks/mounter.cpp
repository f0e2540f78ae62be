#include "actors/kubelet/disks/mounter.hpp"

#include "actors/kubelet/disks/calls.hpp"
#include "actors/kubelet/disks/reports.hpp"
#include "actors/kubelet/disks/resolve.hpp"

#include <deque>

namespace troupe::kubelet::mounting {
namespace {

constexpr duration announce_every = 10s; // while it has failed, or the Node may have been made anew

struct mounter_state {
  mounter_state() = default;
  settings with;
  std::map<std::string, std::deque<std::function<void()>>> turns; // by pod; the first is under way
  std::map<std::string, std::set<std::string>> wanted;            // by pod: attached volumes
  std::optional<std::set<std::string>> told;                      // nothing: it is not known
  bool telling = false;
  std::vector<outcome_taker> listeners; // of the next telling
};
using mounter_ptr = kernel::self_ptr<mounter_actor, mounter_state>;

/// One mount_volumes under way.
struct errand {
  api::object_ptr of;
  kernel::promise<volumes_mounted> asker;
  learnt known;
};
using errand_ptr = std::shared_ptr<errand>;

void take_turn(mounter_ptr self, const std::string& uid, const std::function<void()>& work) {
  auto& line = self->state.turns[uid];
  line.push_back(work);
  if (line.size() == 1)
    work();
}

void end_turn(mounter_ptr self, const std::string& uid) {
  auto& line = self->state.turns.at(uid);
  line.pop_front();
  if (line.empty())
    self->state.turns.erase(uid);
  else
    std::exchange(line.front(), nullptr)();
}

/// One write at a time, so that an older list never overtakes a newer one.
void tell_in_use(mounter_ptr self) {
  auto& s = self->state;
  if (s.telling)
    return;
  auto names = s.with.driver->held().attached;
  for (const auto& [uid, more] : s.wanted)
    names.insert(more.begin(), more.end());
  std::vector<api::request> writes;
  if (s.told != names)
    writes.push_back(in_use_report(s.with.node, names));
  else if (s.listeners.empty())
    return;
  s.telling = true;
  call_all(self, std::move(writes),
           [self, names, listeners = std::exchange(s.listeners, {})](const result<void>& r) {
             self->state.told = r ? std::optional{names} : std::nullopt;
             for (const auto& then : listeners)
               then(r);
             self->state.telling = false;
             if (r || !self->state.listeners.empty())
               tell_in_use(self);
           });
}

void conclude(mounter_ptr self, const errand_ptr& e, result<volumes_mounted> outcome) {
  e->asker.answer(std::move(outcome));
  end_turn(self, e->of->meta.uid);
}

/// On a thread of the pool.
result<disk_places> mount_each(disks::driver& driver, const std::string& uid,
                               const resolved_disks& all) {
  disk_places out;
  for (const auto& one : all) {
    auto path = driver.mount(uid, one.disk);
    if (!path)
      return setup_failure(one, path.error());
    out[one.disk.name] = {*path, one.path_type, one.disk.what.read_only, one.disk.what.block};
  }
  return out;
}

/// When the pod has its answer: a volume that does not grow keeps no pod from starting. The claim
/// goes on waiting, so the pod's next request comes here again.
void grow_each(mounter_ptr self, const api::object_ptr& pod, resolved_disks left) {
  std::erase_if(left, [](const resolved_disk& one) { return !one.growing; });
  if (left.empty())
    return end_turn(self, pod->meta.uid);
  auto one = std::move(left.back());
  left.pop_back();
  const auto& with = self->state.with;
  auto job = [by = with.driver, uid = pod->meta.uid, d = one.disk] { return by->grow(uid, d); };
  kernel::run(*self, *with.pool, job, disk_deadline)
    .then([self, pod, one, left](const result<void>& r) {
      const auto& node = self->state.with.node;
      auto said = "MountVolume.NodeExpandVolume " + std::string{r ? "succeeded" : "failed"}
                  + " for volume \"" + one.disk.volume + '"' + (r ? "" : " : " + r.error().message);
      auto report = r ? grown_report(node, *one.growing, one.size)
                      : not_grown_report(node, *one.growing, r.error().message, self->now());
      if (!report)
        return grow_each(self, pod, left);
      self->tell(self->state.with.recorder,
                 happened{"Pod", pod->meta.ns, pod->meta.name, pod->meta.uid, "", !r,
                          r ? "FileSystemResizeSuccessful" : "VolumeResizeFailed", said});
      call_all(self, {*report},
               [self, pod, left](const result<void>&) { grow_each(self, pod, left); });
    });
}

void mount_resolved(mounter_ptr self, const errand_ptr& e, const resolved_disks& all) {
  const auto& with = self->state.with;
  auto job = [by = with.driver, uid = e->of->meta.uid, all] { return mount_each(*by, uid, all); };
  kernel::run(*self, *with.pool, job, disk_deadline)
    .then([self, e, all](const result<disk_places>& places) {
      if (!places)
        return conclude(self, e, places.error());
      std::vector<api::request> reports;
      for (const auto& one : all)
        if (one.disk.fresh)
          reports.push_back(
            made_report(self->state.with.node, one.disk.volume, places->at(one.disk.name).path));
      call_all(self, std::move(reports), [self, e, all, places](const result<void>& r) {
        if (!r)
          return conclude(self, e, r.error());
        e->asker.answer(volumes_mounted{*places});
        grow_each(self, e->of, all);
      });
    });
}

void advance(mounter_ptr self, const errand_ptr& e) {
  auto next = resolve(*e->of, e->known);
  if (auto* question = std::get_if<to_ask>(&next)) {
    call_api(self, std::move(question->request),
             [self, e, key = question->key](const result<shared_bytes>& r) {
               e->known.answers.emplace(key, r);
               advance(self, e);
             });
  } else if (const auto* news = std::get_if<to_announce>(&next)) {
    e->known.announced.insert(news->name);
    self->state.wanted[e->of->meta.uid].insert(news->name);
    self->state.listeners.emplace_back(
      [self, e](const result<void>& r) { r ? advance(self, e) : conclude(self, e, r.error()); });
    tell_in_use(self);
  } else if (const auto* all = std::get_if<resolved_disks>(&next)) {
    mount_resolved(self, e, *all);
  } else {
    conclude(self, e, std::get<failure>(next));
  }
}

void release_all(mounter_ptr self, const std::string& uid, kernel::promise<kernel::done> asker) {
  const auto& with = self->state.with;
  auto job = [by = with.driver, uid] { return by->release(uid); };
  kernel::run(*self, *with.pool, job, disk_deadline)
    .then([self, uid, asker = std::move(asker)](const result<void>& r) mutable {
      self->state.wanted.erase(uid); // what is still mounted, the driver holds
      tell_in_use(self);
      r ? asker.answer(kernel::done{}) : asker.answer(r.error());
      end_turn(self, uid);
    });
}

mounter_actor::behavior_type mounter(mounter_ptr self, settings with) {
  self->state.with = std::move(with);
  self->after(announce_every, housekeeping{});
  return {
    [self](const mount_volumes& m) -> kernel::reply<volumes_mounted> {
      auto later = self->promise<volumes_mounted>();
      auto e = std::make_shared<errand>(errand{m.of, later, {}});
      take_turn(self, m.of->meta.uid, [self, e] { advance(self, e); });
      return later;
    },
    [self](const release_volumes& m) -> kernel::reply<kernel::done> {
      auto later = self->promise<kernel::done>();
      take_turn(self, m.uid, [self, uid = m.uid, later] { release_all(self, uid, later); });
      return later;
    },
    [self](const housekeeping&) {
      if (auto& told = self->state.told; told && !told->empty())
        told.reset();
      tell_in_use(self);
      self->after(announce_every, housekeeping{});
    },
  };
}

} // namespace

std::string traced_object(const mount_volumes& m) { return kubelet::traced_object(pod_is{m.of}); }

mounter_actor spawn_mounter(const kernel::place& at, settings with) {
  return kernel::spawn<mounter_actor, mounter_state>(at, mounter, std::move(with));
}

} // namespace troupe::kubelet::mounting

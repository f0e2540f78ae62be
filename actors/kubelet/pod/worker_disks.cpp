// How a worker has its pod's claims, CSI and NFS volumes mounted before anything starts, and
// released before the pod is forgotten.
#include "actors/kubelet/pod/worker_state.hpp"

#include <algorithm>

namespace troupe::kubelet::work {
namespace {

constexpr duration first_mount_retry = 200ms;
constexpr duration last_mount_retry = 8s;
constexpr duration mounter_deadline = 2min + 10s; // a driver has two minutes; then it is asked anew

bool names_disks(const state& s) {
  return s.with->disk_driver
         && std::any_of(s.spec.volumes.begin(), s.spec.volumes.end(), mounting::is_disk);
}

void look_later(pointer self, const char* event, const failure& why, const step_done& then) {
  auto& wait = self->state.mounts.wait;
  wait = std::clamp(2 * wait, first_mount_retry, last_mount_retry);
  if (why.reason != reason::too_many_requests || wait == last_mount_retry)
    note(self, true, event, why.message);
  self->after(wait, resumed{unless_outdated(self, [then] { then(step_end::look); })});
}

void ask_mounter(pointer self, std::function<void(const result<mounting::volumes_mounted>&)> then) {
  auto& s = self->state;
  s.mounts.asked = self->now();
  s.mounts.released = false;
  self->ask(s.with->mounter, mounting::mount_volumes{s.object}, mounter_deadline)
    .then([self, then = unless_outdated(self, std::move(then))](
            const result<mounting::volumes_mounted>& r) mutable {
      if (!r && (r.error().reason == reason::timeout || r.error().reason == reason::unavailable))
        self->state.gave_up = true;
      then(r);
    });
}

} // namespace

bool lacks_disks(const state& s) { return !s.mounts.places && names_disks(s); }

bool holds_disks(const state& s) {
  return !s.mounts.released && (knows_spec(s) ? names_disks(s) : s.with->disk_driver != nullptr);
}

void mount_disks(pointer self, step_done then) {
  ask_mounter(self, [self, then = std::move(then)](const result<mounting::volumes_mounted>& r) {
    if (!r)
      return look_later(self, "FailedMount", r.error(), then);
    self->state.mounts.places = r->places;
    self->state.mounts.wait = {};
    then(step_end::look);
  });
}

void release_disks(pointer self, step_done then) {
  auto& s = self->state;
  s.mounts.places.reset();
  self->ask(s.with->mounter, mounting::release_volumes{s.uid}, mounter_deadline)
    .then(unless_outdated(self, [self, then = std::move(then)](const result<kernel::done>& r) {
      if (!r)
        return look_later(self, "FailedUnmount", r.error(), then);
      self->state.mounts.released = true;
      then(step_end::look);
    }));
}

void follow_disks(pointer self) {
  const auto& s = self->state;
  if (s.busy || s.gone || s.terminal || s.spec.meta.deleted || !holds_disks(s)
      || self->now() - s.mounts.asked < s.with->resync)
    return;
  ask_mounter(self, [self](const result<mounting::volumes_mounted>& r) {
    if (!r)
      note(self, true, "FailedMount", r.error().message);
  });
}

} // namespace troupe::kubelet::work

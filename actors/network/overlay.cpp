#include "actors/network/overlay.hpp"

namespace troupe::network {
namespace {

struct overlay_state {
  overlay_state() = default;
  overlay_state(const overlay_state&) = delete;
  overlay_state& operator=(const overlay_state&) = delete;
  ~overlay_state() { alive.request_stop(); }

  overlay_dependencies with;
  std::stop_source alive;
};
using overlay_pointer = kernel::self_ptr<overlay_actor, overlay_state>;

void order_turn(overlay_pointer self) {
  const auto& with = self->state.with;
  kernel::run(
    *self, *with.pool,
    [overlay = with.overlay, stop = self->state.alive.get_token(), turn = with.turn] {
      return overlay->carry(stop, turn);
    },
    2 * with.turn + 1min)
    .then([self](result<void> done) {
      if (done || done.error().reason == reason::timeout) // the whole process was stopped
        order_turn(self);
      else
        self->fail(std::move(done).error());
    });
}

} // namespace

overlay_actor spawn_overlay(const kernel::place& at, overlay_dependencies with) {
  return kernel::spawn<overlay_actor, overlay_state>(
    at,
    [](overlay_pointer self, overlay_dependencies d) -> overlay_actor::behavior_type {
      self->state.with = std::move(d);
      order_turn(self);
      order_turn(self); // the next one is always queued, so no packet waits for a busy worker
      return {[self](const count_packets&) -> kernel::reply<counted_packets> {
        return counted_packets{self->state.with.overlay->counts()};
      }};
    },
    std::move(with));
}

kernel::child overlay_child(std::shared_ptr<netd::udp_overlay> overlay) {
  const overlay_dependencies with{std::move(overlay), kernel::make_blocking_pool("overlay")};
  return {.name = "overlay",
          .spawn = [with](const kernel::place& at) { return spawn_overlay(at, with); }};
}

} // namespace troupe::network

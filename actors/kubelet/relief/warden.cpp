#include "actors/kubelet/relief/warden.hpp"

#include "actors/client/steady.hpp"

namespace troupe::kubelet::relief {

struct round_due {
  using local_only = void;
};

namespace {

constexpr duration round_within = 1h;

struct warden_state {
  warden_state() = default;
  warden_settings with;
  std::shared_ptr<rounds> book;
};
using warden_actor = caf::typed_actor<proto::tell<round_due>>;
using pointer = kernel::self_ptr<warden_actor, warden_state>;

void tell_outcome(pointer self, const round_outcome& done) {
  const auto& with = self->state.with;
  auto say = [&](bool warning, const char* why, const std::string& text) {
    const auto& node = with.round.node->name;
    self->tell(with.recorder, happened{"Node", {}, node, node, {}, warning, why, text});
  };
  for (const auto& image : done.removed)
    say(false, "ImageRemoved", "Removed the unused image " + image + " to free disk space");
  if (const auto& c = done.filler) {
    auto text = "The disk of " + with.round.node->name + " is nearly full. " + done.blame;
    say(true, "ClaimFillsDisk", text);
    if (c->bound)
      self->tell(
        with.recorder,
        happened{
          "PersistentVolumeClaim", c->ns, c->name, c->uid, {}, true, "ClaimFillsDisk", text});
  }
  for (const auto& one : done.evictions)
    self->tell(with.manager, evict_pod{one.uid, {"Evicted", one.message, one.grace, one.disrupts}});
  if (!done.trouble.empty())
    say(true, "FreeDiskSpaceFailed", done.trouble);
}

void make_round(pointer self, const result<found_pods>& pods) {
  auto& s = self->state;
  if (!pods)
    return self->after(s.with.every, round_due{});
  auto job = [book = s.book, all = pods->all, now = client::steady(self)] {
    return result<round_outcome>{book->make(all, now)};
  };
  kernel::run(*self, *s.with.thread, job, round_within)
    .then([self](const result<round_outcome>& r) {
      tell_outcome(self, r ? *r : round_outcome{.trouble = r.error().message});
      self->after(self->state.with.every, round_due{});
    });
}

warden_actor::behavior_type watch_over(pointer self, const warden_settings& with) {
  self->state.with = with;
  self->state.book = std::make_shared<rounds>(with.round);
  self->after(with.every, round_due{});
  return {[self](const round_due&) {
    self->ask(self->state.with.manager, find_pods{}, client::call_deadline)
      .then([self](const result<found_pods>& pods) { make_round(self, pods); });
  }};
}

} // namespace

kernel::child warden_child(const warden_settings& with) {
  return {.name = "relief", .spawn = [with](const kernel::place& at) {
            return kernel::spawn<warden_actor, warden_state>(at, watch_over, with);
          }};
}

} // namespace troupe::kubelet::relief

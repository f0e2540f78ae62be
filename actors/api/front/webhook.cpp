#include "actors/api/front/webhook.hpp"

#include "actors/kernel/actor.hpp"

namespace troupe::front {
namespace {

struct webhook_state {
  webhook_state() = default;
  webhook_settings with;
  random_source random{0};
  std::vector<std::string> sending; // empty: no request is under way
  duration pause{};
  int attempts = 0;
  std::uint64_t round = 0; // of waiting; an older one's end means nothing
  bool waiting = false;
  bool pausing = false; // before the request goes again
  kernel::promise<rest_sent> ending;
};
using webhook_pointer = kernel::self_ptr<webhook_actor, webhook_state>;

void post(webhook_pointer self) {
  auto& s = self->state;
  s.pausing = false;
  ++s.attempts;
  s.with.post(audit::event_list(s.sending),
              [me = caf::actor_cast<webhook_actor>(self)](result<int> code) {
                kernel::tell(me, posted{code.value_or(0)});
              });
}

void begin(webhook_pointer self) {
  auto& s = self->state;
  if (!s.sending.empty())
    return;
  s.waiting = false;
  ++s.round;
  s.sending = s.with.from->take(s.with.batch);
  if (s.sending.empty())
    return;
  s.attempts = 0;
  s.pause = s.with.first_pause;
  post(self);
}

/// Sends at once what fills a request; else waits for more.
void look(webhook_pointer self) {
  auto& s = self->state;
  auto size = s.with.from->size();
  if (size >= s.with.batch || (size > 0 && s.ending.open()))
    return begin(self);
  if (size == 0 && s.sending.empty())
    s.ending.answer(rest_sent{});
  if (size == 0 || s.waiting || !s.sending.empty())
    return;
  s.waiting = true;
  self->after(s.with.wait, wait_over{++s.round});
}

bool may_help(int code) { return code == 0 || code == 429 || code >= 500; }

void finish(webhook_pointer self, int code) {
  auto& s = self->state;
  auto taken = code >= 200 && code < 300;
  if (!taken && may_help(code) && s.attempts < s.with.attempts && !s.ending.open()) {
    s.pausing = true;
    auto tenth = s.pause / 10;
    self->after(s.pause
                  + duration{s.random.below(static_cast<std::uint64_t>(tenth.count()) * 2 + 1)},
                post_again{});
    s.pause += s.pause / 2;
    return;
  }
  if (!taken)
    s.with.from->lost(s.sending.size());
  s.sending.clear();
  look(self);
}

kernel::reply<rest_sent> end(webhook_pointer self) {
  auto to = self->promise<rest_sent>();
  self->state.ending = to;
  if (self->state.pausing)
    post(self);
  else
    look(self);
  return to;
}

} // namespace

webhook_actor spawn_webhook(const kernel::place& at, webhook_settings with) {
  return kernel::spawn<webhook_actor, webhook_state>(
    at,
    [](webhook_pointer self, webhook_settings s) -> webhook_actor::behavior_type {
      self->state.with = std::move(s);
      self->state.random = self->process().random(self->path());
      // told once when the first comes, and when a request is full
      self->state.with.from->on_more([me = caf::actor_cast<webhook_actor>(self),
                                      batch = self->state.with.batch](std::size_t waiting) {
        if (waiting == 1 || waiting == batch)
          kernel::tell(me, events_wait{});
      });
      look(self); // the one before may have left some
      return {
        [self](const send_rest&) { return end(self); },
        [self](const events_wait&) { look(self); },
        [self](const wait_over& m) {
          if (m.round == self->state.round && self->state.waiting)
            begin(self);
        },
        [self](const posted& m) { finish(self, m.code); },
        [self](const post_again&) {
          if (self->state.pausing)
            post(self);
        },
      };
    },
    std::move(with));
}

} // namespace troupe::front

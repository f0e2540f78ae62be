#include "actors/controllers/shell/outbox.hpp"

#include "actors/client/steady.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>

namespace troupe::control {

void outbox::open(kernel::actor_core& self, settings with) {
  self_ = &self;
  with_ = std::move(with);
}

void outbox::send(api::request r, std::size_t object_bytes, listener then) {
  r.from = with_.user;
  r.fence = self_->fence();
  r.options.field_manager = with_.manager;
  auto bytes = std::clamp(std::max(r.body.size(), object_bytes), least_bytes, namespace_bytes);
  auto at = lanes_.try_emplace(r.ns).first;
  at->second.queue.push_back(
    {std::move(r), bytes, kernel::trace::current_cause(), std::move(then)});
  list(at);
  flush();
}

void outbox::list(lanes::iterator at) {
  auto& of = at->second;
  if (of.queue.empty() && of.in_flight == 0)
    lanes_.erase(at);
  else if (!of.queue.empty() && of.in_flight < namespace_bytes && !std::exchange(of.listed, true))
    turns_.push_back(at);
}

void outbox::flush() {
  while (in_flight_ < total_bytes && !turns_.empty()) {
    auto at = turns_.front();
    turns_.pop_front();
    auto next = std::move(at->second.queue.front());
    at->second.queue.pop_front();
    at->second.listed = false;
    at->second.in_flight += next.bytes;
    in_flight_ += next.bytes;
    list(at);
    const kernel::trace::scope caused{next.cause};
    self_->ask(with_.api, client::call{std::move(next.request)}, client::call_deadline)
      .then([this, at, bytes = next.bytes,
             then = std::move(next.then)](const result<client::called>& answer) {
        at->second.in_flight -= bytes;
        in_flight_ -= bytes;
        list(at);
        flush();
        then(answer);
      });
  }
}

void outbox::record(const emit& e, random_source& random) {
  constexpr std::size_t most_events = 256;
  if (events_ >= most_events || !budget_.admits(e, client::steady(self_)))
    return;
  ++events_;
  auto now = self_->now();
  send(event_request(e, with_.component, book_.note(e, now, random), now), 0,
       [this](const result<client::called>&) { --events_; });
}

} // namespace troupe::control

#include "actors/controllers/shell/outbox.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/shell/dropped_events.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::control {

void outbox::open(kernel::actor_core& self, settings with) {
  self_ = &self;
  with_ = std::move(with);
  book_ = event_book{with_.counted_events};
}

void outbox::call(api::request r, cause_id cause, listener then) {
  r.from = with_.user;
  r.options.field_manager = with_.manager;
  const kernel::trace::scope caused{cause};
  self_->ask(with_.api, client::call{std::move(r)}, client::call_deadline)
    .then([then = std::move(then)](const result<client::called>& answer) { then(answer); });
}

void outbox::send(api::request r, std::size_t object_bytes, listener then, bool first) {
  r.fence = self_->fence();
  auto bytes = std::min(std::max(r.body.size(), object_bytes), namespace_bytes);
  auto ns = r.ns;
  requests_.push(ns, {std::move(r), bytes, kernel::trace::current_cause(), std::move(then)}, first);
  flush();
}

void outbox::flush() {
  auto has_room = [this](const std::string& ns) {
    auto at = by_namespace_.find(ns);
    return at == by_namespace_.end()
           || (at->second.requests < with_.at_once && at->second.bytes < namespace_bytes);
  };
  while (in_flight_.bytes < total_bytes
         && in_flight_.requests < with_.at_once + with_.at_once / 4) {
    auto next = requests_.pop(has_room);
    if (!next)
      return;
    auto at = by_namespace_.try_emplace(next->request.ns).first;
    for (auto* of : {&at->second, &in_flight_}) {
      ++of->requests;
      of->bytes += next->bytes;
    }
    call(std::move(next->request), next->cause,
         [this, at, bytes = next->bytes,
          then = std::move(next->then)](const result<client::called>& answer) {
           for (auto* of : {&at->second, &in_flight_}) {
             --of->requests;
             of->bytes -= bytes;
           }
           requests_.resume(at->first);
           if (at->second.requests == 0)
             by_namespace_.erase(at);
           flush();
           then(answer);
         });
  }
}

void outbox::note_dropped() {
  constexpr duration log_every = 10min;
  ++dropped_events;
  auto now = client::steady(self_);
  if (drop_logged_ && now - *drop_logged_ < log_every)
    return;
  drop_logged_ = now;
  std::cerr << "troupe: " + with_.component + " drops Events, Normal ones first, because "
                 + std::to_string(events_.size())
                 + " wait to be written. Its other work goes on; the metric"
                   " troupe_events_dropped_total counts them\n";
}

void outbox::record(const emit& e, random_source& random) {
  const bool warns = e.what == emit::kind::warning;
  if (events_.size() >= with_.waiting_events * (warns ? 2 : 1))
    return note_dropped();
  if (!budget_.admits(e, client::steady(self_)))
    return;
  events_.push(event_namespace(e),
               {e, book_.note(e, self_->now(), random), kernel::trace::current_cause()});
  flush_events();
}

void outbox::flush_events() {
  while (events_in_flight_ < events_at_once && self_->fence()) {
    auto next = events_.pop([](const std::string&) { return true; });
    if (!next)
      return;
    ++events_in_flight_;
    auto r = event_request(next->what, with_.component, next->said, next->said.last);
    r.fence = self_->fence();
    call(std::move(r), next->cause, [this](const result<client::called>&) {
      --events_in_flight_;
      flush_events();
    });
  }
}

} // namespace troupe::control

#include "actors/controllers/event_ttl/ender.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/event_ttl/due.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>

namespace troupe::event_ttl {
namespace {

constexpr duration look_every = 1s;
constexpr duration pause = 1s; // before a watch that ended is opened again, or a deletion repeated

struct ender_state {
  ender_state() = default;
  ender_settings with;
  due_events due;
  std::uint64_t stream = 0;
  revision seen{};      // of the watch; 0: everything anew
  bool listing = false; // what comes was written before
  std::size_t under_way = 0;
  control::aside_book
    aside; // by namespace/name; only logged, since an Event about one would be next
};
using pointer = kernel::self_ptr<ender_actor, ender_state>;

void open(pointer self);

using client::steady;

void retry(pointer self, bool from_start) {
  if (from_start)
    self->state.seen = {};
  self->after(pause, open_again{});
}

/// Its whole time from now on for what is written now; for the rest what is left of it.
void note(pointer self, const api::object& event) {
  auto& s = self->state;
  duration age{}; // also of one whose times cannot be read
  if (s.listing)
    (void)control::thrown_by(
      [&] { age = std::clamp<duration>(self->now() - written(event), 0s, s.with.ttl); });
  s.due.note(event.meta, steady(self) + s.with.ttl - age);
}

/// False: the watch is over.
bool take(pointer self, const client::events& news) {
  auto& s = self->state;
  for (const auto& e : news.list) {
    if (e.what == api::event::kind::error)
      return false;
    s.seen = std::max(s.seen, e.of->meta.version);
    if (e.what == api::event::kind::bookmark)
      s.listing = false;
    else if (e.what != api::event::kind::deleted)
      note(self, *e.of);
  }
  return true;
}

void pull(pointer self) {
  self
    ->ask(self->state.with.api, client::next_events{self->state.stream},
          client::heartbeat + client::call_deadline)
    .then([self](const result<client::events>& news) {
      if (!news)
        return retry(self, self->state.listing);
      if (!take(self, *news))
        return retry(self, true);
      if (news->ended)
        return retry(self, self->state.listing);
      pull(self);
    });
}

void open(pointer self) {
  auto& s = self->state;
  api::request what;
  what.verb = api::verb::watch;
  what.version = events.version;
  what.resource = events.plural;
  what.from = s.with.user;
  what.options.bookmarks = true;
  s.listing = s.seen == revision{};
  if (s.listing) {
    s.due.clear();
    what.options.initial_events = true;
    what.options.match = api::version_match::not_older_than;
  } else {
    what.options.version = s.seen;
  }
  self->ask(s.with.api, client::open_watch{std::move(what)}, client::call_deadline)
    .then([self](const result<client::watch_opened>& opened) {
      if (!opened)
        return retry(self, opened.error().reason == reason::expired
                             || opened.error().reason == reason::gone || self->state.listing);
      self->state.stream = opened->stream;
      pull(self);
    });
}

void end_some(pointer self);

/// What failed for a while is tried again; gone or written since is as good as deleted.
void ended(pointer self, const control::remove& what, const result<client::called>& answer) {
  auto& s = self->state;
  --s.under_way;
  auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
  auto id = "deleting the Event " + what.at.ns + '/' + what.at.name;
  auto lasting = failed && control::is_lasting(*failed);
  if (lasting)
    s.aside.note(id, events, nullptr, failed->message);
  if (!failed || failed->reason == reason::not_found || failed->reason == reason::conflict) {
    s.aside.end(id, nullptr);
  } else {
    api::metadata again;
    again.ns = what.at.ns;
    again.name = what.at.name;
    again.version = what.at.version.value_or(revision{});
    s.due.note(again, steady(self) + (lasting ? control::guard::rest : pause));
  }
  end_some(self);
}

void end_some(pointer self) {
  auto& s = self->state;
  if (!self->fence() || s.under_way >= s.with.at_once)
    return;
  for (auto& what : s.due.take(steady(self), s.with.at_once - s.under_way)) {
    auto request = control::request_of(what);
    request->from = s.with.user;
    request->fence = self->fence();
    ++s.under_way;
    self->ask(s.with.api, client::call{std::move(*request)}, client::call_deadline)
      .then([self, what](const result<client::called>& answer) { ended(self, what, answer); });
  }
}

ender_actor::behavior_type behave(pointer self, ender_settings with) {
  self->state.aside = control::aside_book{self->path()};
  self->state.with = std::move(with);
  if (self->state.with.ttl > 0s) { // 0: they stay
    open(self);
    self->after(look_every, look{});
  }
  return {
    [self](const look&) {
      self->after(look_every, look{});
      end_some(self);
    },
    [self](const open_again&) { open(self); },
  };
}

} // namespace

ender_actor spawn_ender(const kernel::place& at, ender_settings with) {
  return kernel::spawn<ender_actor, ender_state>(at, behave, std::move(with));
}

} // namespace troupe::event_ttl

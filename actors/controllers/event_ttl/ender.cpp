#include "actors/controllers/event_ttl/ender.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/event_ttl/due.hpp"
#include "actors/controllers/event_ttl/surplus.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/kernel/actor.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>

namespace troupe::event_ttl {
namespace {

constexpr duration look_every = 1s;
constexpr duration pause = 1s; // before a watch that ended is opened again, or a deletion repeated
constexpr std::size_t sweep_size = 128; // Events in one transaction
constexpr duration log_surplus_every = 1h;

struct ender_state {
  ender_state() = default;
  ender_settings with;
  due_events due;
  std::uint64_t stream = 0;
  revision seen{};      // of the watch; 0: everything anew
  bool listing = false; // what comes was written before
  std::size_t under_way = 0;
  std::optional<instant> logged; // that there are too many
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
    (void)control::thrown_by([&] { age = std::max<duration>(self->now() - written(event), 0s); });
  s.due.note({event.meta.ns, event.meta.name, event.meta.version, steady(self) + s.with.ttl - age,
              worth_of(event)});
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
    else if (e.what == api::event::kind::deleted)
      s.due.forget(e.of->meta.ns, e.of->meta.name);
    else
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

std::optional<failure> failure_in(const result<client::called>& answer) {
  return answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
}

/// What failed for a while is tried again; gone or written since is as good as deleted.
void ended(pointer self, noted what, const result<client::called>& answer) {
  auto& s = self->state;
  --s.under_way;
  auto failed = failure_in(answer);
  auto id = "deleting the Event " + what.ns + '/' + what.name;
  auto lasting = failed && control::is_lasting(*failed);
  if (lasting)
    s.aside.note(id, events, nullptr, failed->message);
  if (!failed || failed->reason == reason::not_found || failed->reason == reason::conflict) {
    s.aside.end(id, nullptr);
  } else {
    what.ends = steady(self) + (lasting ? control::guard::rest : pause);
    s.due.note(what);
  }
  end_some(self);
}

/// What failed is tried again at the next look.
void swept(pointer self, const std::vector<noted>& those, const result<client::called>& answer) {
  auto& s = self->state;
  --s.under_way;
  const std::string id = "deleting the Events beyond maxEvents";
  if (auto failed = failure_in(answer)) {
    if (control::is_lasting(*failed))
      s.aside.note(id, events, nullptr, failed->message);
    for (const auto& one : those)
      s.due.note(one);
    return;
  }
  s.aside.end(id, nullptr);
  surplus_deleted += those.size();
  if (!s.logged || steady(self) - *s.logged >= log_surplus_every) {
    s.logged = steady(self);
    std::cerr
      << "troupe: there are more than " + std::to_string(s.with.most)
           + " Events, so the oldest of the namespaces that have the most are deleted early."
             " Raise maxEvents to keep more; each takes about 1.5 KB of memory\n";
  }
  if (s.due.size() >= s.with.most + sweep_size) // fewer gather until the next look
    end_some(self);
}

/// As actors/api/pipeline/event_sweep.hpp reads it.
api::request sweep_of(const std::vector<noted>& those) {
  auto named = nlohmann::json::array();
  for (const auto& one : those)
    named.push_back(nlohmann::json::array({one.ns, one.name, raw(one.version)}));
  api::request out;
  out.verb = api::verb::remove_collection;
  out.version = events.version;
  out.resource = events.plural;
  out.options.limit = those.size(); // what fairness takes for its size
  out.body = named.dump();
  return out;
}

auto send(pointer self, api::request request) {
  auto& s = self->state;
  request.from = s.with.user;
  request.fence = self->fence();
  ++s.under_way;
  return self->ask(s.with.api, client::call{std::move(request)}, client::call_deadline);
}

void end_some(pointer self) {
  auto& s = self->state;
  if (!self->fence())
    return;
  // While the list comes in, it is not known which are the oldest.
  while (s.with.most > 0 && !s.listing && s.due.size() > s.with.most
         && s.under_way < s.with.at_once) {
    auto those = s.due.take_excess(s.with.most, sweep_size);
    send(self, sweep_of(those)).then([self, those](const result<client::called>& answer) {
      swept(self, those, answer);
    });
  }
  if (s.with.ttl <= 0s)
    return;
  for (const auto& what : s.due.take(steady(self), s.with.at_once - s.under_way)) {
    const control::remove order{
      .at = {.of = events, .ns = what.ns, .name = what.name, .version = what.version}};
    send(self, *control::request_of(order))
      .then([self, what](const result<client::called>& answer) { ended(self, what, answer); });
  }
}

ender_actor::behavior_type behave(pointer self, ender_settings with) {
  self->state.aside = control::aside_book{self->path()};
  self->state.with = std::move(with);
  if (self->state.with.ttl > 0s || self->state.with.most > 0) {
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

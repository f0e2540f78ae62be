#include "actors/client/informer.hpp"

#include "actors/client/kept_views.hpp"
#include "actors/client/snapshot.hpp"
#include "actors/client/steady.hpp"
#include "actors/kernel/actor.hpp"

#include <algorithm>

namespace troupe::client {
namespace {

struct go_on {
  using local_only = void;
  std::uint64_t round = 0;
};
struct index_on {
  using local_only = void;
};
using informer_interface = informer_actor::extend<proto::tell<go_on>, proto::tell<index_on>>;

constexpr duration forget_after = 4 * inform_every; // a subscriber that says nothing is dead

struct subscriber {
  informed_actor who;
  bool snapshots = false; // it waits for the indexes
  bool complete = false;  // has been told the whole state
  instant heard{};        // when it last said that it is there
};

struct informer_state {
  informer_state() = default;
  informer_settings with;
  snapshot objects; // indexed from when a subscriber asks for snapshots
  std::uint64_t serial = 0;
  std::vector<subscriber> subscribers;
  snapshot coming;        // while the whole state is coming in
  snapshot::objects held; // of those, what stays parsed for subscribers without snapshots
  revision seen{};        // 0: nothing yet
  bool whole = false;     // `objects` is a whole state
  bool indexes = false;   // somebody has asked for snapshots
  bool indexing = false;  // index_on is on its way
  bool listing = false;
  std::size_t server = 0;
  std::uint64_t stream = 0;
  std::uint64_t round = 0; // of attempts; what belongs to an older one is ignored
  duration wait{};
};
using pointer = kernel::self_ptr<informer_interface, informer_state>;

void open(pointer self);
void pull(pointer self, std::uint64_t round);

bool is_of_pods(const informer_state& s) {
  return s.with.what.group.empty() && s.with.what.resource == "pods";
}

informed news_of(pointer self, std::vector<api::event> events, bool whole,
                 std::vector<snapshot_step::change> changes = {}) {
  const auto& s = self->state;
  informed::news out{.group = s.with.what.group,
                     .resource = s.with.what.resource,
                     .whole = whole,
                     .events = std::move(events),
                     .upto = s.seen};
  if (s.objects.indexed())
    out.step =
      std::make_shared<const snapshot_step>(snapshot_step{s.objects, s.serial, std::move(changes)});
  return {std::make_shared<const informed::news>(std::move(out))};
}

/// Who takes snapshots finds a large state there alone: as events, all of it would be parsed at once.
informed whole_state(pointer self, bool snapshots) {
  const auto& objects = self->state.objects;
  std::vector<api::event> all;
  if (!snapshots || objects.size() <= snapshot::slice)
    for (auto& o : objects.all())
      all.push_back({.what = api::event::kind::added, .of = std::move(o), .why = {}});
  return news_of(self, std::move(all), true);
}

void tell_all(pointer self, const informed& news) {
  for (const auto& who : self->state.subscribers)
    if (who.complete)
      self->tell(who.who, news);
}

/// Indexes one more slice if that is due, and tells the whole state to all who can have it now.
void serve_newcomers(pointer self) {
  auto& s = self->state;
  if (s.indexes && !s.indexing && !s.objects.index_slice(is_of_pods(s))) {
    s.indexing = true;
    self->after(1ms, index_on{});
  }
  informed plain;
  informed indexed;
  for (auto& who : s.subscribers) {
    if (who.complete || !s.whole || (who.snapshots && !s.objects.indexed()))
      continue;
    auto& news = who.snapshots ? indexed : plain;
    if (!news.what)
      news = whole_state(self, who.snapshots);
    who.complete = true;
    self->tell(who.who, news);
  }
}

void retry(pointer self) {
  auto& s = self->state;
  ++s.round;
  s.server = (s.server + 1) % s.with.servers.size();
  s.wait = s.wait == duration{} ? s.with.retry_first : std::min(s.wait * 2, s.with.retry_most);
  self->after(s.wait, go_on{s.round});
}

/// The last version is gone: everything from the start.
void start_over(pointer self) {
  self->state.seen = {};
  retry(self);
}

void finish_listing(pointer self) {
  auto& s = self->state;
  s.listing = false;
  s.whole = true;
  s.objects = std::exchange(s.coming, {});
  ++s.serial;
  for (auto& who : s.subscribers)
    who.complete = false;
  serve_newcomers(self);
  s.held = snapshot::objects{};
}

void take_listed(informer_state& s, api::object_ptr listed) {
  auto o = with_views(std::move(listed));
  s.coming.put(o, true);
  if (!std::ranges::all_of(s.subscribers, &subscriber::snapshots))
    s.held.push_back(std::move(o));
}

/// False: the watch ended with an error.
bool take(pointer self, const events& news) {
  auto& s = self->state;
  std::vector<api::event> told;
  std::vector<snapshot_step::change> changes;
  bool advanced = false; // a bookmark says that nothing else happened so far
  bool failed = false;
  for (auto e : news.list) {
    failed = e.what == api::event::kind::error;
    if (failed)
      break; // what came before it is in the snapshot, and so it is told
    if (e.what == api::event::kind::bookmark) {
      advanced = advanced || (!s.listing && e.of->meta.version > s.seen);
      s.seen = std::max(s.seen, e.of->meta.version);
      if (s.listing)
        finish_listing(self);
      continue;
    }
    if (e.what == api::event::kind::deleted) {
      if (auto before = s.objects.erase(e.of->meta.ns, e.of->meta.name))
        changes.push_back({nullptr, std::move(before)});
    } else if (s.listing) {
      take_listed(s, std::move(e.of));
      continue;
    } else {
      e.of = with_views(std::move(e.of));
      changes.push_back({e.of, s.objects.put(e.of, true)});
      kernel::trace::also_caused_by(e.of->cause); // it may have waited for our question
    }
    s.seen = std::max(s.seen, e.of->meta.version);
    told.push_back(std::move(e));
  }
  if ((!told.empty() || advanced) && s.whole) {
    ++s.serial;
    tell_all(self, news_of(self, std::move(told), false, std::move(changes)));
  }
  return !failed;
}

void pull(pointer self, std::uint64_t round) {
  auto& s = self->state;
  self->ask(s.with.servers[s.server], next_events{s.stream}, heartbeat + call_deadline)
    .then([self, round](result<events> news) {
      auto& h = self->state;
      if (round != h.round)
        return;
      if (!news)
        return retry(self);
      h.wait = {};
      if (!take(self, *news))
        return start_over(self);
      if (news->ended)
        return retry(self);
      pull(self, round);
    });
}

void open(pointer self) {
  auto& s = self->state;
  auto round = s.round;
  auto what = s.with.what;
  what.verb = api::verb::watch;
  what.options.bookmarks = true;
  s.listing = s.seen == revision{};
  s.held.clear();
  s.coming = {};
  if (s.indexes)
    s.coming.index(is_of_pods(s));
  if (s.listing) {
    what.options.initial_events = true;
    what.options.match = api::version_match::not_older_than;
    what.options.version.reset();
  } else {
    what.options.version = s.seen;
  }
  self->ask(s.with.servers[s.server], open_watch{std::move(what)}, call_deadline)
    .then([self, round](result<watch_opened> opened) {
      auto& h = self->state;
      if (round != h.round)
        return;
      if (!opened) {
        if (opened.error().reason == reason::expired || opened.error().reason == reason::gone)
          return start_over(self);
        return retry(self);
      }
      h.stream = opened->stream;
      pull(self, round);
    });
}

void add(pointer self, const inform& m) {
  auto& s = self->state;
  auto known = std::find_if(s.subscribers.begin(), s.subscribers.end(),
                            [&](const subscriber& x) { return x.who == m.who; });
  if (known == s.subscribers.end()) {
    s.subscribers.push_back({.who = m.who});
    known = std::prev(s.subscribers.end());
  } else if (known->complete && m.told == revision{}) {
    known->complete = false; // it restarted and knows nothing
  }
  known->heard = steady(self);
  known->snapshots = m.snapshots;
  s.indexes = s.indexes || m.snapshots;
  serve_newcomers(self);
  std::erase_if(s.subscribers,
                [&](const subscriber& x) { return steady(self) - x.heard > forget_after; });
}

informer_interface::behavior_type behave(pointer self, informer_settings with) {
  self->state.with = std::move(with);
  open(self);
  return {
    [self](const inform& m) { add(self, m); },
    [self](const go_on& m) {
      if (m.round == self->state.round)
        open(self);
    },
    [self](const index_on&) {
      self->state.indexing = false;
      serve_newcomers(self);
    },
  };
}

} // namespace

std::string traced_object(const informed& m) {
  if (m.what->whole || m.what->events.empty())
    return {};
  const auto& o = *m.what->events.front().of;
  return o.kind + '/' + (o.meta.ns.empty() ? "" : o.meta.ns + '/') + o.meta.name;
}

informer_actor spawn_informer(const kernel::place& at, informer_settings with) {
  return kernel::spawn<informer_interface, informer_state>(at, behave, std::move(with));
}

} // namespace troupe::client

#include "actors/api/worker/streams.hpp"

#include "actors/api/worker/outside.hpp"
#include "actors/api/worker/state.hpp"
#include "actors/kernel/links/links.hpp"
#include "config/base/contained.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::api_worker {
namespace {

constexpr std::size_t seen_changes = 1024; // kept for other feeds of the same change
constexpr std::size_t most_seen_bytes = 1U << 20U;
// An answer must fit into one frame of a link, which has 4 MiB: else its client asks for ever.
constexpr std::size_t most_batch_bytes = 2U << 20U; // of objects; one alone may have more
constexpr std::size_t largest_over_link = (4U << 20U) - (64U << 10U);

failure no_such_stream() {
  return {.reason = reason::gone,
          .message = "the watch is gone: it lagged behind or the server restarted"};
}

failure too_old(const std::string& why = {}) {
  return {.reason = reason::expired,
          .message = "too old resource version" + (why.empty() ? "" : ": " + why)};
}

feed::change_ptr see(api_state& s, const std::shared_ptr<const store::change>& c) {
  if (c->at <= std::exchange(s.newest_seen, std::max(s.newest_seen, c->at))) {
    auto known = std::find_if(s.seen.rbegin(), s.seen.rend(), [&](const auto& entry) {
      return entry.second->at == c->at && entry.second->key == c->key();
    });
    if (known != s.seen.rend())
      return known->second;
  }
  auto read = pipeline::see(*c);
  if (!read)
    return nullptr; // no object: none of our keys
  auto out = std::make_shared<const pipeline::seen_change>(std::move(*read));
  auto bytes = (c->now ? c->now->value.size() : 0) + (c->before ? c->before->value.size() : 0);
  s.seen.emplace_back(bytes, out);
  s.seen_bytes += bytes;
  for (; s.seen.size() > seen_changes || s.seen_bytes > most_seen_bytes; s.seen.pop_front())
    s.seen_bytes -= s.seen.front().first;
  return out;
}

/// An exception while its events are made ends this watch alone.
void make_events(stream& st, const std::function<void()>& work) {
  if (auto done = contained(work, [&] { return "a watch of " + st.plan.prefix; }); !done) {
    st.ready.push_back({.what = api::event::kind::error, .of = nullptr, .why = done.error()});
    st.ended = true;
  }
}

/// The initial events come as they are asked for: a whole state is never in `ready`.
void refill(stream& st) {
  make_events(st, [&st] {
    while (st.initial && !st.ended && st.ready.empty())
      if (!pipeline::initial_events(*st.initial, st.plan, st.next_initial, max_batch,
                                    [&](api::event e) { st.ready.push_back(std::move(e)); }))
        st.initial = nullptr;
  });
}

std::size_t body_bytes(const api::event& e) { return e.of && e.of->body ? e.of->body->size() : 0; }

/// An object that an earlier release stored may be too large for a link. It is told as deleted, by
/// its name alone, so that the client hears of all others.
api::event as_deleted(const api::object& o) {
  auto name = std::make_shared<api::object>();
  name->meta.version = o.meta.version;
  name->body = share(api::encode(
    {{"apiVersion", o.api_version},
     {"kind", o.kind},
     {"metadata", {{"name", o.meta.name}, {"namespace", o.meta.ns}, {"uid", o.meta.uid}}}}));
  return {.what = api::event::kind::deleted, .of = std::move(name), .why = {}};
}

/// Gives a waiting client what is ready; with `heartbeat` also nothing.
void serve(stream& st, bool heartbeat) {
  if (!st.asked.open() || (st.ready.empty() && !st.ended && !heartbeat))
    return;
  client::events out;
  auto count = std::min(st.ready.size(), max_batch);
  out.list.reserve(count);
  for (std::size_t bytes = 0; out.list.size() < count;) {
    auto& e = st.ready.front();
    if (st.over_link && body_bytes(e) > largest_over_link)
      e = as_deleted(*e.of);
    bytes += body_bytes(e);
    if (bytes > most_batch_bytes && !out.list.empty())
      break;
    out.list.push_back(std::move(e));
    st.ready.pop_front();
  }
  out.ended = st.ended && st.ready.empty();
  if (st.convert && !out.list.empty())
    return st.convert(st, std::move(out));
  st.asked.answer(std::move(out));
}

/// A watch whose events cannot be converted ends with the reason.
void serve_converted(pointer self, stream& st, client::events news) {
  std::vector<pipeline::stored_event> all;
  for (auto& e : news.list) {
    auto modified = e.what == api::event::kind::modified;
    auto before = st.before.extract(modified ? e.of->meta.version : revision{});
    all.push_back({std::move(e), before ? before.mapped() : nullptr});
  }
  convert_events(self, st.plan, std::move(all),
                 [self, id = st.id, ended = news.ended,
                  to = std::exchange(st.asked, {})](result<std::vector<api::event>> made) mutable {
                   if (made)
                     return to.answer(client::events{std::move(*made), ended});
                   to.answer(client::events{{{api::event::kind::error, {}, made.error()}}, true});
                   close_stream(self, id);
                 });
}

// -- feeds --------------------------------------------------------------------------------------

/// The last one to leave ends the feed.
void leave(pointer self, stream& st) {
  auto f = std::exchange(st.of, nullptr);
  if (!f)
    return;
  f->readers.erase(st.id);
  if (!f->readers.empty())
    return;
  self->tell(self->state.with.hub, storage::unfollow{std::exchange(f->subscription, 0)});
  auto [from, to] = self->state.feeds.equal_range(st.plan.prefix);
  self->state.feeds.erase(
    std::find_if(from, to, [&](const auto& entry) { return entry.second == f; }));
}

void finish(pointer self, const stream_ptr& st, const failure& why) {
  st->ready.push_back({.what = api::event::kind::error, .of = nullptr, .why = why});
  st->ended = true;
  leave(self, *st);
  serve(*st, false);
}

/// False: there is no feed that has all that the watch has not read.
bool join(pointer self, const stream_ptr& st) {
  auto [from, to] = self->state.feeds.equal_range(st->plan.prefix);
  auto at = std::find_if(from, to, [&](const auto& entry) {
    return entry.second->single == st->plan.single && entry.second->news.serves(st->place.at);
  });
  if (at == to)
    return false;
  st->of = at->second;
  st->place = st->of->news.begin(st->place.at);
  st->of->readers.emplace(st->id, st);
  return true;
}

/// Finds it a feed, or begins one, then calls `then`.
void find_feed(pointer self, const stream_ptr& st, std::function<void(result<void>)> then) {
  if (join(self, st))
    return then({});
  storage::follow what{st->plan.prefix, st->plan.single, st->place.at.after};
  self->ask(self->state.with.hub, std::move(what), client::call_deadline)
    .then([self, st, then = std::move(then)](result<storage::followed> f) {
      if (!f)
        return then(std::move(f).error());
      if (join(self, st)) { // another watch was quicker
        self->tell(self->state.with.hub, storage::unfollow{f->subscription});
        return then({});
      }
      auto made = std::make_shared<shared_feed>(feed{st->place.at.after});
      made->single = st->plan.single;
      made->subscription = f->subscription;
      self->state.feeds.emplace(st->plan.prefix, made);
      join(self, st);
      then({});
    });
}

/// Makes events of what its feed has, about as many as one answer takes. A bookmark when it has all
/// and it is time for one, and with the end of the watch's time: the client goes on from there.
void read(stream& st, instant now) {
  auto take = [&st](const pipeline::seen_change& c) {
    if (auto e = pipeline::event_of(c, st.plan)) {
      if (st.convert && e->what == api::event::kind::modified && !st.plan.converted->everything())
        st.before[e->of->meta.version] = c.before;
      st.ready.push_back(std::move(*e));
    }
    return st.ready.size() < max_batch;
  };
  auto whole = false;
  make_events(st, [&] { whole = st.of->news.read(st.place, take); });
  auto last = st.until && now >= *st.until;
  auto news = st.place.at.after > st.bookmarked;
  auto due = last || (news && now - st.last_bookmark >= bookmark_every);
  if (!whole || !st.plan.bookmarks || !due)
    return;
  st.bookmarked = st.place.at.after;
  st.last_bookmark = now;
  st.ready.push_back(pipeline::bookmark(st.bookmarked));
}

/// Those who wait get what there is, or a heartbeat. True: some still wait.
bool tell_readers(pointer self, shared_feed& f) {
  bool waiting = false;
  auto least = f.news.end();
  auto now = self->now();
  for (const auto& [id, reader] : f.readers) {
    const stream_ptr st{reader};
    if (st->asked.open()) {
      read(*st, now);
      serve(*st, now - st->last_asked >= client::heartbeat / 2);
    }
    waiting = waiting || st->asked.open();
    least = std::min(least, st->place.next);
  }
  f.news.trim(least);
  return waiting;
}

/// Whoever has read all asks for more, for all.
void pull_hub(pointer self, const feed_ptr& f) {
  if (f->pulling || f->subscription == 0)
    return;
  f->pulling = true;
  self
    ->ask(self->state.with.hub, storage::next_changes{f->subscription, client::heartbeat / 2},
          client::heartbeat + client::call_deadline)
    .then([self, f](result<storage::changes> news) {
      f->pulling = false;
      if (!news) {
        for (const auto& [id, reader] : std::map{f->readers})
          finish(self, stream_ptr{reader}, too_old(news.error().message));
        return;
      }
      for (const auto& c : news->list)
        if (auto seen = see(self->state, c))
          f->news.add(std::move(seen));
      f->news.complete(news->up_to);
      if (tell_readers(self, *f))
        pull_hub(self, f);
    });
}

/// Serves who waits, now or as soon as there is something.
void go_on(pointer self, const stream_ptr& st) {
  if (st->ended || !st->of || !st->ready.empty())
    return serve(*st, false);
  if (st->of->news.has(st->place)) {
    read(*st, self->now());
    serve(*st, false);
    if (st->asked.open())
      pull_hub(self, st->of);
    return;
  }
  leave(self, *st);
  find_feed(self, st, [self, st](const result<void>& found) {
    if (!found)
      return finish(self, st, too_old(found.error().message));
    if (!self->state.streams.contains(st->id)) // closed meanwhile
      return leave(self, *st);
    go_on(self, st);
  });
}

void end_of_time(pointer self, const stream_ptr& st) {
  if (st->ended)
    return;
  if (st->asked.open() && st->of)
    read(*st, self->now());
  st->ended = true;
  serve(*st, false);
}

/// A watch of one key has its name selected already.
void drop_known_name(pipeline::watch_plan& plan) {
  if (plan.single)
    std::erase_if(plan.fields.all, [&](const api::field_requirement& r) {
      return r.field == "metadata.name" && r.equal && plan.prefix.ends_with("/" + r.value);
    });
}

} // namespace

void open_stream(pointer self, opened what, kernel::promise<client::watch_opened> to) {
  auto& s = self->state;
  if (s.streams.size() >= s.with.max_streams)
    return to.answer(failure{.reason = reason::too_many_requests,
                             .message = "too many open watches",
                             .causes = {},
                             .retry_after_seconds = 1});
  auto st = std::make_shared<stream>();
  st->id = s.random();
  st->plan = std::move(what.plan);
  drop_known_name(st->plan);
  if (st->plan.converted)
    st->convert = [self](stream& s, client::events e) { serve_converted(self, s, std::move(e)); };
  st->place.at.after = st->bookmarked = st->plan.start;
  st->last_asked = st->last_bookmark = self->now();
  if (st->plan.timeout > duration{})
    st->until = self->now() + st->plan.timeout;
  if (what.until) // nobody sees more than their credential lets them
    st->until = std::min(st->until.value_or(*what.until), *what.until);
  st->initial = std::move(what.view);
  find_feed(self, st, [self, st, to](result<void> found) mutable {
    if (!found) {
      if (found.error().reason != reason::expired && found.error().reason != reason::gone)
        return to.answer(std::move(found).error());
      finish(self, st, too_old());
    }
    self->state.streams.emplace(st->id, st);
    if (st->until)
      self->after(std::max<duration>(*st->until - self->now(), 1ms),
                  resume{[self, held = std::weak_ptr{st}] {
                    if (auto it = held.lock())
                      end_of_time(self, it);
                  }});
    to.answer(client::watch_opened{st->id});
  });
}

void pull_stream(pointer self, std::uint64_t id, kernel::promise<client::events> to) {
  auto found = self->state.streams.find(id);
  if (found == self->state.streams.end())
    return to.answer(no_such_stream());
  auto st = found->second;
  st->asked.answer(client::events{}); // an earlier question of the same client: it gave up on it
  st->asked = std::move(to);
  st->over_link = kernel::current_peer(*self).has_value();
  st->last_asked = self->now();
  refill(*st);
  go_on(self, st);
  if (st->ended && st->ready.empty())
    close_stream(self, id);
}

void close_stream(pointer self, std::uint64_t id) {
  auto found = self->state.streams.find(id);
  if (found == self->state.streams.end())
    return;
  leave(self, *found->second);
  self->state.streams.erase(found);
}

namespace {

/// Watches of custom kinds whose version is served no more, or was defined anew, end.
void end_of_gone_kinds(pointer self, const schema::catalog& now) {
  for (const auto& [id, st] : self->state.streams) {
    const auto* of = st->plan.of;
    if (st->ended || !of || !of->custom)
      continue;
    const auto* still = now.find(of->group, of->version, of->plural);
    if (still && still->custom && still->custom->uid == of->custom->uid
        && (still == of || !(schema::conversion_of(*still) || schema::conversion_of(*of))))
      continue;
    st->ended = true;
    serve(*st, false);
  }
}

void look_for_gone_kinds(pointer self) {
  const auto& all = self->state.streams;
  if (std::none_of(all.begin(), all.end(),
                   [](const auto& s) { return s.second->plan.of && s.second->plan.of->custom; }))
    return;
  storage::get_view now{.how = storage::get_view::freshness::any, .at = {}};
  self->ask(self->state.with.replica, now, client::call_deadline)
    .then([self](result<storage::viewed> v) {
      if (v)
        digested(pipeline::definitions_prefix(),
                 [&] { end_of_gone_kinds(self, *self->state.with.kinds->all(*v->of)); });
    });
}

} // namespace

void tidy_all_streams(pointer self) {
  look_for_gone_kinds(self);
  std::vector<std::uint64_t> abandoned;
  for (const auto& [id, st] : self->state.streams)
    if (!st->asked.open() && self->now() - st->last_asked > abandoned_after)
      abandoned.push_back(id);
  for (auto id : abandoned)
    close_stream(self, id);
}

} // namespace troupe::api_worker

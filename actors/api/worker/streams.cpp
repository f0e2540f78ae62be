#include "actors/api/worker/streams.hpp"

#include "actors/api/worker/outside.hpp"
#include "actors/api/worker/state.hpp"
#include "actors/kernel/links/links.hpp"
#include "config/base/contained.hpp"
#include "store/base/derived.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::api_worker {
namespace {

// An answer must fit into one frame of a link, which has 4 MiB: else its client asks for ever.
constexpr std::size_t most_batch_bytes = 2U << 20U; // of objects; one alone may have more
constexpr std::size_t largest_over_link = (4U << 20U) - (64U << 10U);
constexpr duration between_tidyings = 10ms; // of indexes, when there are many
// Nodes have most of the quiet watches. Their clients wait for three heartbeats.
constexpr duration quiet_over_link = quiet_after + client::heartbeat;

failure no_such_stream() {
  return {.reason = reason::gone,
          .message = "the watch is gone: it lagged behind or the server restarted"};
}

failure too_old(const std::string& why) {
  return {.reason = reason::expired,
          .message = "too old resource version" + (why.empty() ? "" : ": " + why)};
}

/// An exception while its events are made ends this watch alone.
void make_events(stream& st, const std::function<void()>& work) {
  if (auto done = contained(work, [&] { return "a watch of " + st.plan.prefix; }); !done) {
    st.ready.push_back({.what = api::event::kind::error, .of = nullptr, .why = done.error()});
    st.ended = true;
  }
}

/// The initial events come as they are asked for: a whole state is never in `ready`.
void refill(stream& st, const pipeline::parsed_objects& objects) {
  make_events(st, [&] {
    while (st.initial && !st.ended && st.ready.empty())
      if (!pipeline::initial_events(*st.initial, st.plan, objects, st.next_initial, max_batch,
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
  stop_waiting(st);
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

/// Nothing follows what is ready.
void end_stream(pointer self, stream& st) {
  st.ended = true;
  depart(self, st);
  serve(st, false);
}

bool wants_early_bookmarks(const stream& st) {
  const auto& plan = st.plan;
  return plan.bookmarks && !st.over_link && plan.prefix == st.kind->prefix
         && plan.labels.everything() && plan.fields.everything();
}

/// Makes events of what its feed has, about as many as one answer takes. A bookmark when it has all
/// and it is time for one, and with the end of the watch's time: the client goes on from there.
void read(pointer self, stream& st) {
  auto take = [&st](const pipeline::seen_change& c) {
    if (auto e = pipeline::event_of(c, st.plan)) {
      if (st.convert && e->what == api::event::kind::modified && !st.plan.converted->everything())
        st.before[e->of->meta.version] = c.before;
      st.ready.push_back(std::move(*e));
      st.told = c.at;
    }
    return st.ready.size() < max_batch;
  };
  auto whole = false;
  make_events(st, [&] { whole = st.of->news.read(st.id, take); });
  auto mark = std::max(st.bookmarked, st.of->news.range_end());
  if (!whole || !st.plan.bookmarks || mark < st.told)
    return;
  auto now = self->monotonic();
  auto last = st.until && self->now() >= *st.until;
  auto due = now - st.last_bookmark >= (wants_early_bookmarks(st) ? bookmark_every : quiet_after);
  if (!last && (!due || mark == st.bookmarked))
    return;
  st.bookmarked = mark;
  st.last_bookmark = now;
  st.ready.push_back(pipeline::bookmark(mark));
}

void end_of_time(pointer self, const stream_ptr& st) {
  if (st->ended)
    return;
  if (st->asked.open() && st->of && st->of->news.has(st->id))
    read(self, *st);
  st->opening.answer(client::watch_opened{st->id});
  end_stream(self, *st);
}

/// A watch of one key has its name selected already.
void drop_known_name(pipeline::watch_plan& plan) {
  if (plan.single)
    std::erase_if(plan.fields.all, [&](const api::field_requirement& r) {
      return r.field == "metadata.name" && r.equal && plan.prefix.ends_with("/" + r.value);
    });
}

} // namespace

void go_on(pointer self, const stream_ptr& st) {
  if (st->ended || !st->ready.empty())
    return serve(*st, false);
  if (!st->asked.open() || st->in)
    return stop_waiting(*st);
  if (!is_placed(*st))
    return seek(self, st);
  read(self, *st);
  auto heartbeat_at = st->last_asked + (st->over_link ? quiet_over_link : quiet_after);
  serve(*st, self->monotonic() >= heartbeat_at);
  if (st->asked.open())
    start_waiting(self, *st, heartbeat_at,
                  wants_early_bookmarks(*st) ? std::optional{st->last_bookmark + bookmark_every}
                                             : std::nullopt);
}

void stop(pointer self, const stream_ptr& st, const failure& why) {
  auto for_good = why.reason == reason::expired || why.reason == reason::gone;
  if (!for_good && st->opening.open()) {
    st->opening.answer(why);
    return close_stream(self, st->id);
  }
  if (for_good) // else its client watches again from where it is
    st->ready.push_back({.what = api::event::kind::error,
                         .of = nullptr,
                         .why = too_old(st->opening.open() ? "" : why.message)});
  st->opening.answer(client::watch_opened{st->id});
  end_stream(self, *st);
}

void open_stream(pointer self, opened what, kernel::promise<client::watch_opened> to) {
  auto& s = self->state;
  // Nodes poll a ConfigMap or Secret whose watch is refused. They cannot do without their pods.
  const bool dispensable = (what.plan.of->plural == "configmaps" || what.plan.of->plural == "secrets")
                           && (what.plan.single || what.plan.fields.required("metadata.name"));
  if (s.streams.size() >= s.with.max_streams - (dispensable ? s.with.max_streams / 5 : 0))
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
  st->position = st->told = st->bookmarked = st->plan.start;
  st->last_asked = st->last_bookmark = self->monotonic();
  if (st->plan.timeout > duration{})
    st->until = self->now() + st->plan.timeout;
  if (what.until) // nobody sees more than their credential lets them
    st->until = std::min(st->until.value_or(*what.until), *what.until);
  st->initial = std::move(what.view);
  st->opening = std::move(to);
  s.streams.emplace(st->id, st);
  if (st->until)
    self->after(std::max<duration>(*st->until - self->now(), 1ms),
                resume{[self, held = std::weak_ptr{st}] {
                  if (auto it = held.lock())
                    end_of_time(self, it);
                }});
  arrive(self, *st);
  seek(self, st);
}

void pull_stream(pointer self, std::uint64_t id, kernel::promise<client::events> to) {
  auto found = self->state.streams.find(id);
  if (found == self->state.streams.end())
    return to.answer(no_such_stream());
  auto st = found->second;
  st->asked.answer(client::events{}); // an earlier question of the same client: it gave up on it
  st->asked = std::move(to);
  st->over_link = kernel::current_peer(*self).has_value();
  st->last_asked = self->monotonic();
  refill(*st, self->state.with.objects);
  go_on(self, st);
  if (st->ended && st->ready.empty())
    close_stream(self, id);
}

void close_stream(pointer self, std::uint64_t id) {
  auto found = self->state.streams.find(id);
  if (found == self->state.streams.end())
    return;
  found->second->ended = true;
  depart(self, *found->second);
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
    end_stream(self, *st);
  }
}

void look_for_gone_kinds(pointer self, const store::view& now) {
  const auto& all = self->state.streams;
  if (std::any_of(all.begin(), all.end(),
                  [](const auto& s) { return s.second->plan.of && s.second->plan.of->custom; }))
    digested(pipeline::definitions_prefix(),
             [&] { end_of_gone_kinds(self, *self->state.with.kinds->all(now)); });
}

void tidy_indexes(pointer self, const store::view_ptr& now) {
  if (store::tidy_derived(*now, self->monotonic()))
    self->after(between_tidyings, resume{[self, now] { tidy_indexes(self, now); }});
}

} // namespace

void tidy_all_streams(pointer self) {
  storage::get_view now{.how = storage::get_view::freshness::any, .at = {}};
  self->ask(self->state.with.replica, now, client::call_deadline)
    .then([self](const result<storage::viewed>& v) {
      if (!v)
        return;
      look_for_gone_kinds(self, *v->of);
      if (!self->state.with.for_leases) // the indexes are shared, and leases must not wait for them
        tidy_indexes(self, v->of);
    });
  std::vector<std::uint64_t> abandoned;
  for (const auto& [id, st] : self->state.streams)
    if (!st->asked.open() && self->monotonic() - st->last_asked > abandoned_after)
      abandoned.push_back(id);
  for (auto id : abandoned)
    close_stream(self, id);
}

} // namespace troupe::api_worker

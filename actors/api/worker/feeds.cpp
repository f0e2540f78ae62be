#include "actors/api/worker/feeds.hpp"

#include "actors/api/worker/state.hpp"
#include "actors/api/worker/streams.hpp"
#include "actors/storage/hub.hpp"

#include <algorithm>

namespace troupe::api_worker {
namespace {

/// Between two feeds of the same keys: nodes that come back together read the past together.
constexpr duration feeds_gather = 100ms;
/// When subscribing has failed for so long, all who wait for it are told so.
constexpr duration feeds_patience = 5s;

/// Null when it was closed.
stream_ptr stream_with(pointer self, std::uint64_t id) {
  auto found = self->state.streams.find(id);
  return found == self->state.streams.end() ? nullptr : found->second;
}

void wake(pointer self, const std::vector<std::uint64_t>& all) {
  for (auto id : all)
    if (auto st = stream_with(self, id))
      go_on(self, st);
}

template <class Time>
std::vector<std::uint64_t> due_by(const std::set<std::pair<Time, std::uint64_t>>& all, Time now) {
  std::vector<std::uint64_t> out;
  for (auto at = all.begin(); at != all.end() && at->first <= now; ++at)
    out.push_back(at->second);
  return out;
}

/// "/registry/GROUP/PLURAL/" of the prefix of a watch.
std::string kind_prefix(const std::string& prefix) {
  std::size_t end = 0;
  for (int slashes = 0; slashes < 4; ++slashes)
    end = prefix.find('/', end) + 1;
  return prefix.substr(0, end);
}

line_ptr line_of(pointer self, const std::string& prefix, bool live) {
  auto& out = self->state.lines[{prefix, live}];
  if (!out)
    out = std::make_shared<feed_line>(feed_line{.prefix = prefix, .live = live});
  return out;
}

feed_ptr serving(const feed_line& line, revision position) {
  auto at = std::ranges::find_if(line.feeds, [&](auto& f) { return f->news.serves(position); });
  return at == line.feeds.end() ? nullptr : *at;
}

void unsubscribe(pointer self, shared_feed& f) {
  if (auto id = std::exchange(f.subscription, 0); id != 0)
    self->tell(self->state.with.hub, storage::unfollow{id});
}

/// Ends the feeds that nobody needs, and forgets a line that has nothing left.
void tidy_line(pointer self, const line_ptr& line) {
  if (!line)
    return;
  for (const auto& f : line->feeds)
    if (line->streams == 0 && f->news.unused())
      unsubscribe(self, *f);
  std::erase_if(line->feeds, [](const feed_ptr& f) { return f->subscription == 0; });
  if (line->streams > 0 || line->busy || !line->feeds.empty() || !line->waiting.empty())
    return;
  auto& all = self->state.lines;
  if (auto at = all.find({line->prefix, line->live}); at != all.end() && at->second == line)
    all.erase(at);
}

/// Out of its feed, or of the line in which it waits.
void detach(pointer self, stream& st) {
  if (auto line = std::exchange(st.in, nullptr)) // it is busy, and is tidied afterwards
    line->waiting.erase({st.position, st.id});
  stop_waiting(st);
  if (auto f = std::exchange(st.of, nullptr)) {
    st.position = f->news.position(st.id);
    f->news.leave(st.id);
    if (f->news.unused())
      tidy_line(self, f->line.lock());
  }
}

/// The hub serves it no more. That may be for changes that concern none of its readers, so each
/// goes on from its own position.
void lose(pointer self, const feed_ptr& f, const failure& why) {
  unsubscribe(self, *f);
  tidy_line(self, f->line.lock());
  for (auto id : f->news.readers()) {
    auto st = stream_with(self, id);
    if (!st)
      continue;
    detach(self, *st);
    why.message == storage::state_replaced ? stop(self, st, why) : go_on(self, st);
  }
}

void take_changes(pointer self, const feed_ptr& f, const storage::changes& news) {
  auto before = f->news.range_end();
  auto woken = f->news.add(news.list, news.up_to);
  f->advanced = f->news.range_end() > before;
  wake(self, woken);
  auto first = f->heartbeats.empty() ? nullptr : stream_with(self, f->heartbeats.begin()->second);
  auto caught_up = first && !is_placed(*first); // then all who wait move to the live feed
  wake(self, due_by(f->bookmarks, self->monotonic()));
  wake(self, due_by(f->heartbeats, caught_up ? duration::max() : self->monotonic()));
  f->news.trim();
}

/// Only while a client waits: the hub keeps for a feed whose readers are all slow.
void pull_hub(pointer self, const feed_ptr& f) {
  if (f->pulling || f->subscription == 0 || f->heartbeats.empty())
    return;
  f->pulling = true;
  auto wait = std::clamp<duration>(f->heartbeats.begin()->first - self->monotonic(), {},
                                   f->advanced ? bookmark_every : client::heartbeat);
  self
    ->ask(self->state.with.hub, storage::next_changes{f->subscription, wait},
          client::heartbeat + client::call_deadline)
    .then([self, f](const result<storage::changes>& news) {
      if (f->subscription == 0)
        return;
      if (!news)
        return lose(self, f, news.error());
      take_changes(self, f, *news);
      f->pulling = false;
      pull_hub(self, f);
    });
}

void subscribe(pointer self, const line_ptr& line);

void subscribe_again(pointer self, const line_ptr& line) {
  line->busy = false;
  subscribe(self, line);
  tidy_line(self, line);
}

/// Those further ahead than `from` get their own try.
void not_subscribed(pointer self, const line_ptr& line, revision from, const failure& why) {
  auto all = line->live || self->monotonic() - *line->failing_since > feeds_patience;
  for (auto id : due_by(line->waiting, all ? revision{UINT64_MAX} : from))
    if (auto st = stream_with(self, id))
      stop(self, st, why);
  if (line->waiting.empty())
    line->failing_since.reset();
  subscribe_again(self, line);
}

void subscribed(pointer self, const line_ptr& line, const storage::followed& as) {
  line->failing_since.reset();
  line->feeds.push_back(std::make_shared<shared_feed>(shared_feed{
    .news = feed{as.at, self->state.with.objects}, .line = line, .subscription = as.subscription}));
  for (const auto& [position, id] : std::vector(line->waiting.begin(), line->waiting.end()))
    if (auto st = stream_with(self, id); st && (line->live || position >= as.at))
      seek(self, st);
  if (line->live)
    return subscribe_again(self, line);
  tidy_line(self, line);
  self->after(feeds_gather, resume{[self, line] { subscribe_again(self, line); }});
}

/// For the one that is furthest back, and so for all who wait.
void subscribe(pointer self, const line_ptr& line) {
  if (line->busy || line->waiting.empty())
    return;
  line->busy = true;
  auto from = line->waiting.begin()->first;
  storage::follow what{line->prefix, !line->prefix.ends_with('/'),
                       line->live ? std::nullopt : std::optional{from}};
  self->ask(self->state.with.hub, std::move(what), client::call_deadline)
    .then([self, line, from, began = self->monotonic()](const result<storage::followed>& f) {
      if (f)
        return subscribed(self, line, *f);
      line->failing_since = line->failing_since.value_or(began);
      not_subscribed(self, line, from, f.error());
    });
}

} // namespace

void arrive(pointer self, stream& st) {
  st.kind = line_of(self, kind_prefix(st.plan.prefix), true);
  ++st.kind->streams;
}

void depart(pointer self, stream& st) {
  detach(self, st);
  if (auto kind = std::exchange(st.kind, nullptr); kind && --kind->streams == 0)
    tidy_line(self, kind);
}

bool is_placed(const stream& st) {
  if (!st.of || !st.of->news.has(st.id))
    return false;
  auto live = serving(*st.kind, st.of->news.position(st.id));
  return !live || live == st.of;
}

void seek(pointer self, const stream_ptr& st) {
  detach(self, *st);
  auto line = st->kind;
  if (!line->feeds.empty() && !serving(*line, st->position))
    line = line_of(self, st->plan.prefix, false);
  st->of = serving(*line, st->position);
  if (!st->of) {
    st->in = line;
    line->waiting.emplace(st->position, st->id);
    return subscribe(self, line);
  }
  st->of->news.join(st->id, st->plan, st->position);
  st->opening.answer(client::watch_opened{st->id});
  go_on(self, st);
}

void start_waiting(pointer self, stream& st, duration heartbeat_at,
                   std::optional<duration> bookmark_at) {
  stop_waiting(st);
  st.heartbeat_at = heartbeat_at;
  st.bookmark_at = bookmark_at;
  st.of->heartbeats.emplace(heartbeat_at, st.id);
  if (bookmark_at)
    st.of->bookmarks.emplace(*bookmark_at, st.id);
  pull_hub(self, st.of);
}

void stop_waiting(stream& st) {
  if (auto at = std::exchange(st.heartbeat_at, std::nullopt))
    st.of->heartbeats.erase({*at, st.id});
  if (auto at = std::exchange(st.bookmark_at, std::nullopt))
    st.of->bookmarks.erase({*at, st.id});
}

} // namespace troupe::api_worker

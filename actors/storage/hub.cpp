#include "actors/storage/hub.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/storage/steady.hpp"
#include "store/watch/history_budget.hpp"

#include <deque>
#include <map>

namespace troupe::storage {
namespace {

constexpr duration hub_look_every = 250ms;
constexpr duration bookmark_every = 1s;
constexpr duration hub_revision_wait = 3s; // for a revision that has not come here yet
constexpr duration abandoned_after = 90s; // nobody asked
constexpr duration history_deadline = 30s;
constexpr std::size_t history_page = 1000;
constexpr duration history_patience = 2s;       // in the line for it, beyond hub_revision_wait
constexpr std::uint64_t few_changes = 10;       // between two bookmarks: a quiet time
constexpr std::size_t quiet_window = 1U << 20U; // bytes; what is older is read from the history

struct look {
  using local_only = void;
};
using hub_interface = watch_hub_actor::extend_with<hub_feed_actor>::extend<proto::tell<look>>;

struct subscription {
  follow what;
  std::deque<store::watch_batch_ptr> ready;
  kernel::promise<changes> asked;
  instant asked_at{};
  instant answer_by{};
  revision up_to{};
  std::optional<revision> since; // what comes is all after it
  bool expired = false;
  bool replaced = false; // and so expired
};
using subscription_ptr = std::shared_ptr<subscription>;

struct waiting_follow {
  std::uint64_t id = 0;
  kernel::promise<followed> to;
  instant deadline{};
};

/// The watches of one account read the history in turn, so they take one of the reader's threads.
struct history_line {
  bool busy = false;
  std::deque<waiting_follow> waiting;
};

struct hub_state {
  hub_state() = default;
  hub_dependencies with;
  std::unique_ptr<store::watch_hub> hub; // null until the replica has spoken
  std::map<std::uint64_t, subscription_ptr> subscriptions;
  std::vector<waiting_follow> early;           // their revision has not come yet
  std::map<std::string, std::size_t> followed; // by how many subscriptions
  store::history_budget history;
  std::map<std::string, history_line> lines; // by account
  std::uint64_t next = 1;
  instant next_bookmarks{};
  revision at_last_bookmarks{};
};
using hub_pointer = kernel::self_ptr<hub_interface, hub_state>;

void begin(hub_pointer self, std::uint64_t id, kernel::promise<followed> to, instant deadline);

void forget(hub_pointer self, std::uint64_t id) {
  auto& s = self->state;
  auto found = s.subscriptions.extract(id);
  if (!found)
    return;
  if (s.hub)
    s.hub->unsubscribe(store::watcher_id{id});
  const auto& prefix = found.mapped()->what.prefix;
  if (auto fed = s.followed.find(prefix); --fed->second == 0) {
    self->tell(s.with.feeder, feed_later{prefix});
    s.followed.erase(fed);
  }
}

failure expired(revision after) {
  return {.reason = reason::expired,
          .message = "changes after revision " + to_string(after) + " are compacted"};
}

void serve(hub_pointer self, std::uint64_t id, subscription& sub, bool even_nothing) {
  if (!sub.asked.open())
    return;
  if (sub.replaced)
    return sub.asked.answer(
      failure{.reason = reason::gone, .message = std::string{state_replaced}});
  if (sub.expired)
    return sub.asked.answer(
      failure{.reason = reason::gone, .message = "the watch fell too far behind"});
  if (sub.ready.empty() && !even_nothing)
    return;
  changes out;
  std::size_t taken = 0;
  for (; !sub.ready.empty(); sub.ready.pop_front()) {
    const auto& batch = *sub.ready.front();
    taken += batch.changes.size();
    out.list.insert(out.list.end(), batch.changes.begin(), batch.changes.end());
    if (batch.changes.empty())
      sub.up_to = std::max(sub.up_to, batch.bookmark);
    else if (batch.changes.back()->last)
      sub.up_to = std::max(sub.up_to, batch.changes.back()->at);
  }
  out.up_to = sub.up_to;
  for (const auto& c : out.list)
    kernel::trace::also_caused_by(c->cause);
  sub.asked.answer(std::move(out));
  if (taken > 0) {
    auto more = self->state.hub->taken(store::watcher_id{id}, taken);
    for (auto& d : more.deliver)
      if (auto found = self->state.subscriptions.find(raw(d.who));
          found != self->state.subscriptions.end())
        found->second->ready.push_back(d.what);
    for (auto who : more.expired) // what it is to read next is compacted: its next question is told
      if (auto found = self->state.subscriptions.find(raw(who));
          found != self->state.subscriptions.end()) {
        found->second->expired = true;
        found->second->ready.clear();
      }
  }
}

void perform(hub_pointer self, store::watch_plan plan) {
  auto& all = self->state.subscriptions;
  std::vector<std::uint64_t> touched;
  for (auto& d : plan.deliver)
    if (auto found = all.find(raw(d.who)); found != all.end()) {
      found->second->ready.push_back(std::move(d.what));
      touched.push_back(raw(d.who));
    }
  for (auto who : plan.expired)
    if (auto found = all.find(raw(who)); found != all.end()) {
      found->second->expired = true;
      found->second->ready.clear(); // it lists again: nothing of this may be kept for it
      touched.push_back(raw(who));
    }
  for (auto id : touched)
    if (auto found = all.find(id); found != all.end())
      serve(self, id, *found->second, false);
}

void refuse_follow(hub_pointer self, waiting_follow& w, failure why) {
  forget(self, w.id);
  w.to.answer(std::move(why));
}

/// Keeps a page of the history for the watch, and tries again behind it.
void take_history(hub_pointer self, const std::string& account, waiting_follow& w,
                  result<store::history_changes> page) {
  auto found = self->state.subscriptions.find(w.id);
  if (found == self->state.subscriptions.end())
    return;
  if (!page)
    return refuse_follow(self, w, std::move(page).error());
  auto sub = found->second;
  auto batch = std::make_shared<store::watch_batch>();
  for (auto& c : page->changes)
    if (!sub->what.exact || c->key() == sub->what.prefix)
      batch->changes.push_back(std::move(c));
  if (!self->state.history.charge(account, batch->changes))
    return refuse_follow(
      self, w, {.reason = reason::expired, .message = "too much has changed since; list again"});
  if (!batch->changes.empty())
    sub->ready.push_back(std::move(batch));
  sub->what.after = page->upto;
  begin(self, w.id, w.to, w.deadline);
}

/// A watch that needs another page keeps its turn; else the next one has it.
void history_came(hub_pointer self, const std::string& account, waiting_follow w,
                  result<store::history_changes> page) {
  auto& line = self->state.lines.at(account);
  line.busy = false;
  take_history(self, account, w, std::move(page));
  while (!line.busy && !line.waiting.empty()) {
    auto next = std::move(line.waiting.front());
    line.waiting.pop_front();
    if (steady(self) > next.deadline + history_patience)
      refuse_follow(
        self, next,
        {.reason = reason::expired, .message = "too many watches start far back; list again"});
    else if (self->state.subscriptions.contains(next.id))
      begin(self, next.id, std::move(next.to), next.deadline);
  }
  if (!line.busy)
    self->state.lines.erase(account);
}

/// Reads what is older than the window.
void read_history(hub_pointer self, const follow& what, waiting_follow w) {
  auto account = store::history_budget::account_of(what.prefix);
  auto& line = self->state.lines[account];
  if (std::exchange(line.busy, true))
    return line.waiting.push_back(std::move(w));
  self->ask(self->state.with.replica, get_history{}, 5s).then([=](const result<history_of>& h) {
    if (!h)
      return history_came(self, account, w, h.error());
    kernel::run(
      *self, *self->state.with.reader,
      [past = h->of, what] { return past->since(*what.after, what.prefix, history_page); },
      history_deadline)
      .then([=](result<store::history_changes> page) {
        history_came(self, account, w, std::move(page));
      });
  });
}

void begin(hub_pointer self, std::uint64_t id, kernel::promise<followed> to, instant deadline) {
  auto& s = self->state;
  auto sub = s.subscriptions.at(id);
  if (!s.hub) {
    s.early.push_back({id, std::move(to), deadline});
    return;
  }
  if (!sub->what.after)
    sub->what.after = s.hub->last();
  if (!sub->since) // before history is read behind it
    sub->since = sub->what.after;
  auto answer = s.hub->subscribe({.who = store::watcher_id{id},
                                  .prefix = sub->what.prefix,
                                  .exact = sub->what.exact,
                                  .after = *sub->what.after,
                                  .bookmarks = true});
  switch (answer.what) {
  case store::watch_start::live:
    to.answer(followed{id, *sub->since});
    return perform(self, std::move(answer.plan));
  case store::watch_start::read_history:
    return read_history(self, sub->what, {id, std::move(to), deadline});
  case store::watch_start::not_yet: s.early.push_back({id, std::move(to), deadline}); return;
  case store::watch_start::expired: to.answer(expired(*sub->what.after)); forget(self, id);
  }
}

void retry_early(hub_pointer self) {
  auto early = std::move(self->state.early);
  self->state.early.clear();
  for (auto& w : early) {
    if (!self->state.subscriptions.contains(w.id))
      continue;
    if (steady(self) < w.deadline) {
      begin(self, w.id, std::move(w.to), w.deadline);
      continue;
    }
    forget(self, w.id);
    w.to.answer(
      failure{.reason = reason::timeout, .message = "the revision has not come here yet"});
  }
}

void know(hub_pointer self, revision last, revision compacted) {
  auto& s = self->state;
  s.hub = std::make_unique<store::watch_hub>(last, compacted, s.with.limits, s.with.bugs);
  retry_early(self);
}

/// The replica speaks when it starts; a hub that was started again has to ask. What it publishes
/// after its answer comes after the answer.
void introduce(hub_pointer self) {
  self->ask(self->state.with.replica, get_history{}, 5s).then([self](const result<history_of>& h) {
    if (h && !self->state.hub)
      know(self, h->of->last(), h->of->compacted());
  });
}

void look_around(hub_pointer self) {
  auto now = steady(self);
  if (!self->state.hub)
    introduce(self);
  retry_early(self);
  self->state.history.tidy();
  if (self->state.hub && now >= self->state.next_bookmarks) {
    self->state.next_bookmarks = now + bookmark_every;
    perform(self, self->state.hub->bookmarks());
    auto last = self->state.hub->last();
    if (last <= std::exchange(self->state.at_last_bookmarks, last) + few_changes)
      self->state.hub->shed(quiet_window);
  }
  std::vector<std::uint64_t> abandoned;
  for (auto& [id, sub] : self->state.subscriptions) {
    if (sub->asked.open() && now >= sub->answer_by)
      serve(self, id, *sub, true);
    else if (!sub->asked.open() && now - sub->asked_at > abandoned_after)
      abandoned.push_back(id);
  }
  for (auto id : abandoned)
    forget(self, id);
  self->after(hub_look_every, look{});
}

kernel::reply<followed> take_follow(hub_pointer self, const follow& m) {
  auto to = self->promise<followed>();
  auto id = self->state.next++;
  auto sub = std::make_shared<subscription>();
  sub->what = m;
  sub->asked_at = steady(self);
  self->state.subscriptions.emplace(id, sub);
  ++self->state.followed[m.prefix];
  auto deadline = steady(self) + hub_revision_wait;
  if (!self->state.with.feeder)
    begin(self, id, to, deadline);
  else
    self->ask(self->state.with.feeder, feed_at_once{m.prefix}, hub_revision_wait)
      .then([self, id, to, deadline](const result<feed_stands>& r) mutable {
        if (!self->state.subscriptions.contains(id))
          return;
        if (r)
          return begin(self, id, to, deadline);
        forget(self, id);
        to.answer(r.error());
      });
  return to;
}

kernel::reply<changes> take_next(hub_pointer self, const next_changes& m) {
  auto found = self->state.subscriptions.find(m.subscription);
  if (found == self->state.subscriptions.end())
    return kernel::answer(
      failure{.reason = reason::gone, .message = "there is no such subscription (any more)"});
  auto sub = found->second;
  auto to = self->promise<changes>();
  sub->asked.answer(changes{}); // an older question of the same asker
  sub->asked = to;
  sub->asked_at = steady(self);
  sub->answer_by = steady(self) + m.wait;
  serve(self, m.subscription, *sub, false);
  if (sub->expired)
    forget(self, m.subscription);
  return to;
}

hub_interface::behavior_type behave_hub(hub_pointer self, hub_dependencies with) {
  self->state.with = std::move(with);
  self->tell(self->state.with.feeder, feed_later{}); // those of an incarnation before are gone
  // Numbers of incarnations do not meet: a subscription of the one before is gone, not another's.
  self->state.next = (std::uint64_t{self->place().incarnation} << 32) + 1;
  self->after(hub_look_every, look{});
  return {
    [self](const follow& m) { return take_follow(self, m); },
    [self](const next_changes& m) { return take_next(self, m); },
    [self](const unfollow& m) { forget(self, m.subscription); },
    [self](const published& m) {
      if (self->state.hub)
        perform(self, self->state.hub->publish(m.changes, m.last, m.compacted));
      if (!self->state.early.empty())
        retry_early(self);
    },
    [self](const replaced& m) {
      auto& s = self->state;
      if (!s.hub)
        return know(self, m.last, m.compacted);
      auto plan = s.hub->reset(m.last, m.compacted);
      for (auto who : plan.expired)
        if (auto found = s.subscriptions.find(raw(who)); found != s.subscriptions.end())
          found->second->replaced = true;
      perform(self, std::move(plan));
    },
    [self](const leader_changed&) {
      if (self->state.hub)
        self->state.hub->leader_changed();
    },
    [self](const look&) { look_around(self); },
  };
}

} // namespace

hub_handles spawn_watch_hub(const kernel::place& at, hub_dependencies with) {
  auto spawned =
    kernel::spawn<hub_interface, hub_state>(at.with_mailbox(131'072), behave_hub, std::move(with));
  return {.hub = spawned, .feed = spawned};
}

} // namespace troupe::storage

#include "actors/scheduler/queue/queue.hpp"

#include <algorithm>

namespace troupe::scheduler {

void queue::activate(pod_id p, const entry& e) {
  auto& all = levels_[e.priority];
  auto [at, fresh] = all.lines.try_emplace(e.workload);
  auto& own = at->second;
  if (fresh)
    own.round = all.round + (++all.joined > most_joining ? 1 : 0);
  else
    all.turns.erase({own.round, *own.pods.begin()});
  own.pods.emplace(e.created, p);
  all.turns.emplace(own.round, *own.pods.begin());
  ++active_;
}

void queue::deactivate(pod_id p, const entry& e, bool served) {
  auto& all = levels_.at(e.priority);
  auto& own = all.lines.at(e.workload);
  all.turns.erase({own.round, *own.pods.begin()});
  own.pods.erase({e.created, p});
  --active_;
  if (served && own.round != all.round)
    all.joined = 0;
  if (served)
    all.round = own.round++;
  if (own.pods.empty())
    all.lines.erase(e.workload);
  else
    all.turns.emplace(own.round, *own.pods.begin());
  if (all.lines.empty())
    levels_.erase(e.priority);
}

void queue::take_out(pod_id p, entry& e) {
  switch (e.where) {
  case place::active: deactivate(p, e, false); break;
  case place::pausing: pausing_.erase({e.ready, p}); break;
  case place::waiting:
    waiting_.erase({e.expires, p});
    helped_by_[e.helps].erase(p);
    break;
  case place::gated: --gated_; break;
  case place::taken: break;
  }
  e.where = place::taken;
}

void queue::put(pod_id p, entry& e, place where) {
  e.where = where;
  switch (where) {
  case place::active: activate(p, e); break;
  case place::pausing: pausing_.emplace(e.ready, p); break;
  case place::waiting:
    waiting_.emplace(e.expires, p);
    helped_by_[e.helps].insert(p);
    break;
  case place::gated: ++gated_; break;
  case place::taken: break;
  }
}

void queue::try_again(pod_id p, entry& e, instant now) {
  take_out(p, e);
  put(p, e, e.ready > now ? place::pausing : place::active);
}

void queue::add(pod_id p, std::int64_t priority, instant created, bool gated, instant now,
                std::uint64_t workload) {
  auto& e = entries_.try_emplace(p, entry{.where = place::taken}).first->second;
  take_out(p, e);
  e.priority = priority;
  e.created = created;
  e.workload = workload;
  if (gated)
    put(p, e, place::gated);
  else
    try_again(p, e, now);
}

bool queue::same(pod_id p, std::int64_t priority, bool gated) const {
  auto at = entries_.find(p);
  return at != entries_.end() && at->second.priority == priority
         && (at->second.where == place::gated) == gated;
}

void queue::remove(pod_id p) {
  auto at = entries_.find(p);
  if (at == entries_.end())
    return;
  take_out(p, at->second);
  entries_.erase(at);
}

/// Moves what has waited long enough.
void queue::wake(instant now) {
  while (!pausing_.empty() && pausing_.begin()->first <= now) {
    auto p = pausing_.begin()->second;
    auto& e = entries_.at(p);
    take_out(p, e);
    put(p, e, place::active);
  }
  while (!waiting_.empty() && waiting_.begin()->first <= now) {
    auto p = waiting_.begin()->second;
    try_again(p, entries_.at(p), now);
  }
}

std::optional<pod_id> queue::pop(instant now) {
  wake(now);
  if (levels_.empty())
    return std::nullopt;
  auto p = levels_.rbegin()->second.turns.begin()->second.second;
  auto& e = entries_.at(p);
  deactivate(p, e, true);
  e.where = place::taken;
  ++e.attempts;
  return p;
}

instant queue::pause_end(const entry& e, instant now) const {
  auto pause = limits_.first_pause;
  for (std::uint32_t i = 1; i < e.attempts && pause < limits_.longest_pause; ++i)
    pause *= 2;
  return now + std::min(pause, limits_.longest_pause);
}

void queue::refused(pod_id p, std::uint8_t helps, instant now) {
  auto at = entries_.find(p);
  if (at == entries_.end())
    return;
  auto& e = at->second;
  take_out(p, e);
  e.helps = helps;
  e.ready = pause_end(e, now);
  e.expires = now + limits_.patience;
  put(p, e, place::waiting);
}

void queue::failed(pod_id p, instant now) {
  auto at = entries_.find(p);
  if (at == entries_.end())
    return;
  auto& e = at->second;
  take_out(p, e);
  e.ready = pause_end(e, now);
  put(p, e, place::pausing);
}

void queue::happened(std::uint8_t what, instant now) {
  std::vector<pod_id> hopeful;
  for (const auto& [helps, pods] : helped_by_)
    if ((helps & what) != 0)
      hopeful.insert(hopeful.end(), pods.begin(), pods.end());
  for (auto p : hopeful)
    try_again(p, entries_.at(p), now);
}

std::optional<instant> queue::next() const {
  if (!levels_.empty())
    return instant::min();
  std::optional<instant> out;
  if (!pausing_.empty())
    out = pausing_.begin()->first;
  if (!waiting_.empty())
    out = out ? std::min(*out, waiting_.begin()->first) : waiting_.begin()->first;
  return out;
}

} // namespace troupe::scheduler

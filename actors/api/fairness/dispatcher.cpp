#include "actors/api/fairness/dispatcher.hpp"

#include "config/base/invariant.hpp"

#include <algorithm>

namespace troupe::fairness {
namespace {

constexpr std::uint64_t scale = 1 << 20;        // of `served`
constexpr std::uint64_t objects_per_seat = 100; // of a list
constexpr std::uint64_t most_seats = 10;        // of one request
constexpr std::uint32_t widest = 15;            // percent of a level's seats for one request

std::uint32_t ceil_div(std::uint64_t a, std::uint64_t b) {
  return static_cast<std::uint32_t>((a + b - 1) / b);
}

} // namespace

level::level(priority_level l, std::uint32_t seats)
    : with(std::move(l))
    , nominal(seats)
    , queues(with.queues_requests ? with.queues : 1, with.queues_requests ? with.hand : 1,
             with.queue_length) {}

dispatcher::dispatcher(std::uint32_t seats) : seats_(seats) { configure({}, {}); }

void dispatcher::configure(std::vector<flow_schema> schemas, std::vector<priority_level> levels) {
  std::uint64_t shares = 0;
  for (const auto& l : levels)
    shares += l.shares;
  for (auto& l : levels_)
    l->gone = true;
  for (auto& l : levels) {
    auto seats = shares == 0 ? 0 : ceil_div(std::uint64_t{seats_} * l.shares, shares);
    auto same = std::find_if(levels_.begin(), levels_.end(), [&](const auto& other) {
      return other->with.name == l.name && other->with.queues == l.queues
             && other->with.hand == l.hand && other->with.queue_length == l.queue_length
             && other->with.queues_requests == l.queues_requests;
    });
    if (same == levels_.end()) {
      levels_.push_back(std::make_unique<level>(std::move(l), seats));
      continue;
    }
    (*same)->with = std::move(l);
    (*same)->nominal = seats;
    (*same)->gone = false;
  }
  schemas_.clear();
  std::stable_sort(schemas.begin(), schemas.end(), [](const auto& a, const auto& b) {
    return std::tie(a.precedence, a.name) < std::tie(b.precedence, b.name);
  });
  for (auto& s : schemas) {
    auto to = std::find_if(levels_.begin(), levels_.end(),
                           [&](const auto& l) { return !l->gone && l->with.name == s.level; });
    if (to == levels_.end())
      continue; // a schema without its level is as none
    known k{.what = std::move(s), .to = to->get(), .mark = nullptr, .counts = nullptr};
    k.mark = std::make_shared<const api::flow_mark>(
      api::flow_mark{.schema_uid = k.what.uid, .level_uid = k.to->with.uid});
    k.counts = &counts_[{k.what.name, k.to->with.name}];
    schemas_.push_back(std::move(k));
  }
  sweep();
}

/// Levels that are no longer configured go with their last request.
void dispatcher::sweep() {
  std::erase_if(
    levels_, [](const auto& l) { return l->gone && l->running == 0 && l->queues.waiting() == 0; });
}

const dispatcher::known& dispatcher::classify(const authz::attributes& a) const {
  for (const auto& k : schemas_)
    if (k.what.matches(a))
      return k;
  static const known nobody{}; // nothing is configured: nothing is held up
  return nobody;
}

/// Seats of its own, or, when those are taken, seats that others lend and do not use.
bool dispatcher::fits(const level& l, std::uint32_t seats) const {
  if (l.in_use + seats <= l.nominal || l.in_use == 0)
    return true;
  if (l.with.borrows_limited
      && l.in_use + seats > l.nominal + std::uint64_t{l.nominal} * l.with.borrowing / 100)
    return false;
  std::uint64_t lent = 0;
  std::uint64_t borrowed = seats;
  for (const auto& other : levels_) {
    if (other->in_use > other->nominal)
      borrowed += other->in_use - other->nominal;
    else if (other.get() != &l)
      lent += std::min(other->lendable(), other->nominal - other->in_use);
  }
  return borrowed <= lent;
}

void dispatcher::seat(const ticket_ptr& t) {
  t->where = ticket::place::running;
  t->of->in_use += t->seats;
  ++t->of->running;
  t->of->served += t->seats * scale / std::clamp<std::uint64_t>(t->of->with.shares, 1, scale);
}

answer dispatcher::arrive(const authz::attributes& a, const arrival& how) {
  const auto& k = classify(a);
  answer out{.what = verdict::run, .place = nullptr, .refused_for = {}, .mark = k.mark};
  if (!k.to)
    return out;
  if (k.to->with.exempt) {
    ++k.counts->dispatched;
    return out;
  }
  auto& l = *k.to;
  auto t = std::make_shared<ticket>();
  auto bound = std::max(1U, ceil_div(std::uint64_t{l.nominal} * widest, 100));
  t->seats = std::clamp(how.seats, 1U, bound);
  t->flow = k.what.flow_of(a);
  t->arrived = how.now;
  t->deadline = how.deadline;
  t->of = &l;
  t->id = how.id;
  out.place = t;
  if (!how.crowded && l.queues.waiting() == 0 && fits(l, t->seats)) {
    ++k.counts->dispatched;
    seat(t);
    return out;
  }
  // where nothing waits for long, those who came together still take turns
  if (!l.with.queues_requests
      && !fits(l, t->seats + static_cast<std::uint32_t>(l.queues.waiting())))
    out.refused_for = "concurrency-limit";
  else if (!l.queues.push(t))
    out.refused_for = "queue-full";
  if (!out.refused_for.empty()) {
    ++k.counts->rejected[std::string{out.refused_for}];
    out.what = verdict::refuse;
    out.place = nullptr;
    return out;
  }
  t->where = ticket::place::waiting;
  if (l.queues.waiting() == 1)
    l.served = std::max(l.served, clock_); // who was idle has nothing saved
  ++waiting_;
  ++k.counts->dispatched;
  out.what = verdict::wait;
  return out;
}

void dispatcher::done(const ticket_ptr& t) {
  if (!t || t->where != ticket::place::running)
    return;
  t->where = ticket::place::nowhere;
  invariant(t->of->in_use >= t->seats, "seats that are given back were taken");
  t->of->in_use -= t->seats;
  --t->of->running;
  if (t->of->gone)
    sweep();
}

ticket_ptr dispatcher::next() {
  if (waiting_ == 0)
    return nullptr;
  level* best = nullptr;
  for (const auto& l : levels_) {
    const auto* first = l->queues.front();
    if (first && fits(*l, (*first)->seats) && (!best || l->served < best->served))
      best = l.get();
  }
  if (!best)
    return nullptr;
  clock_ = std::max(clock_, best->served);
  auto t = best->queues.pop();
  --waiting_;
  seat(t);
  return t;
}

std::vector<ticket_ptr> dispatcher::expire(instant now) {
  std::vector<ticket_ptr> out;
  for (const auto& l : levels_)
    for (auto& t : l->queues.expire(now)) {
      t->where = ticket::place::nowhere;
      --waiting_;
      out.push_back(std::move(t));
    }
  sweep();
  return out;
}

std::vector<level_counts> dispatcher::levels() const {
  std::vector<level_counts> out;
  for (const auto& l : levels_)
    out.push_back({l->with.name, l->nominal, l->in_use, l->running,
                   static_cast<std::uint32_t>(l->queues.waiting())});
  return out;
}

std::uint32_t seats_for_list(std::uint64_t objects) {
  return static_cast<std::uint32_t>(
    std::clamp<std::uint64_t>((objects + objects_per_seat - 1) / objects_per_seat, 1, most_seats));
}

} // namespace troupe::fairness

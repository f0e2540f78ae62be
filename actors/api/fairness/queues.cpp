#include "actors/api/fairness/queues.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::fairness {

std::vector<std::uint32_t> deal(std::uint64_t hash, std::uint32_t deck, std::uint32_t hand) {
  // each draw is one of the cards that are left; `out` stays sorted to count past those drawn
  std::vector<std::uint32_t> out;
  std::vector<std::uint32_t> drawn;
  for (std::uint32_t i = 0; i < hand && i < deck; ++i) {
    auto left = deck - i;
    auto card = static_cast<std::uint32_t>(hash % left);
    hash /= left;
    for (auto d : drawn)
      if (card >= d)
        ++card;
    out.push_back(card);
    drawn.insert(std::lower_bound(drawn.begin(), drawn.end(), card), card);
  }
  return out;
}

queue_set::queue_set(std::uint32_t queues, std::uint32_t hand, std::uint32_t length)
    : deck_(queues), hand_(hand), length_(length) {}

bool queue_set::push(const ticket_ptr& t) {
  auto seats_in = [&](std::uint32_t card) {
    auto found = queues_.find(card);
    return found == queues_.end() ? 0 : found->second.seats;
  };
  auto cards = deal(t->flow, deck_, hand_);
  auto best = *std::min_element(cards.begin(), cards.end(),
                                [&](auto a, auto b) { return seats_in(a) < seats_in(b); });
  auto& q = queues_[best];
  if (q.line.size() >= length_)
    return false;
  if (q.line.empty())
    q.served = std::max(q.served, now_);
  t->queue = best;
  t->start = q.served;
  q.served += t->seats;
  q.seats += t->seats;
  q.line.push_back(t);
  ++waiting_;
  return true;
}

std::uint32_t queue_set::next() const {
  auto rank = [&](const auto& entry) {
    const auto& line = entry.second.line;
    return std::tuple{line.empty(), line.empty() ? 0 : line.front()->start, entry.first < turn_};
  };
  return std::min_element(queues_.begin(), queues_.end(),
                          [&](const auto& a, const auto& b) { return rank(a) < rank(b); })
    ->first;
}

const ticket_ptr* queue_set::front() const {
  if (waiting_ == 0)
    return nullptr;
  return &queues_.at(next()).line.front();
}

ticket_ptr queue_set::pop() {
  auto at = next();
  auto& q = queues_.at(at);
  auto out = std::move(q.line.front());
  q.line.pop_front();
  q.seats -= out->seats;
  now_ = std::max(now_, out->start);
  turn_ = at + 1; // of equals another one is first the next time
  --waiting_;
  forget_idle();
  return out;
}

std::vector<ticket_ptr> queue_set::expire(instant now) {
  std::vector<ticket_ptr> out;
  for (auto& [card, q] : queues_)
    while (!q.line.empty() && q.line.front()->deadline <= now) {
      out.push_back(std::move(q.line.front()));
      q.line.pop_front();
      q.seats -= out.back()->seats;
      --waiting_;
    }
  forget_idle();
  return out;
}

/// An empty queue is kept only while it is ahead of others that wait.
void queue_set::forget_idle() {
  std::erase_if(queues_, [&](const auto& entry) {
    return entry.second.line.empty() && (waiting_ == 0 || entry.second.served <= now_);
  });
}

} // namespace troupe::fairness

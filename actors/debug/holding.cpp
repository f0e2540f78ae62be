#include "actors/debug/holding.hpp"

#include <algorithm>

namespace troupe::debug {
namespace {

/// An actor that loses a timer may never set another: its own messages are taken only by name.
bool takes(const order& rule, const kernel::envelope& m) {
  bool by_type = rule.type.empty() ? m.kind != kernel::message_kind::own : m.type == rule.type;
  return by_type && m.object.find(rule.object) != std::string::npos;
}

} // namespace

std::uint64_t holding::arrive(kernel::envelope about, instant now) {
  auto first = std::ranges::find_if(
    rules_, [&](const rule& r) { return now < r.until && takes(r.of, about); });
  auto id = ++last_;
  held_.emplace(id, held{std::move(about), now, now});
  if (first != rules_.end()) {
    treat(id, first->of, now);
    if (--first->of.count == 0)
      rules_.erase(first);
  }
  return id;
}

void holding::let_go(std::uint64_t id, fate::kind how) {
  decided_.push_back({how, id});
  held_.erase(id);
}

void holding::treat(std::uint64_t id, const order& how, instant now) {
  if (how.what == verb::delay) {
    held_.at(id).due = now + how.by;
  } else if (how.what == verb::duplicate) {
    held_.emplace(++last_, held_.at(id));
    decided_.push_back({fate::kind::copy, id, last_});
  } else {
    let_go(id, how.what == verb::drop ? fate::kind::drop : fate::kind::pass);
  }
}

result<void> holding::step(std::uint64_t count) {
  if (held_.empty())
    return failure{.reason = reason::conflict,
                   .message = pause_ends_ ? "no message waits" : "it is not paused"};
  std::vector<std::pair<instant, std::uint64_t>> in_turn; // those that are delayed come later
  in_turn.reserve(held_.size());
  for (const auto& [id, m] : held_)
    in_turn.emplace_back(m.due, id);
  std::ranges::sort(in_turn);
  in_turn.resize(std::min<std::uint64_t>(count, in_turn.size()));
  for (auto [due, id] : in_turn)
    let_go(id, fate::kind::pass);
  return {};
}

result<void> holding::obey(const order& o, instant now) {
  if (o.message) {
    if (!held_.contains(*o.message))
      return failure{.reason = reason::not_found,
                     .message = "no message " + std::to_string(*o.message) + " is held"};
    treat(*o.message, o, now);
    return {};
  }
  switch (o.what) {
  case verb::pause: pause_ends_ = now + o.lasts; break;
  case verb::step: return step(o.count);
  case verb::resume: resume(); break;
  case verb::drop:
  case verb::delay:
  case verb::duplicate:
    if (rules_.size() >= most_rules)
      return failure{.reason = reason::conflict,
                     .message = "it has too many rules; resume ends them all"};
    rules_.push_back({o, now + o.lasts});
    break;
  default: break;
  }
  return {};
}

void holding::resume() {
  pause_ends_.reset();
  rules_.clear();
  while (!held_.empty())
    let_go(held_.begin()->first, fate::kind::pass);
}

std::vector<fate> holding::settle(instant now) {
  std::erase_if(rules_, [&](const rule& r) { return r.until <= now; });
  if (pause_ends_ && *pause_ends_ <= now)
    pause_ends_.reset();
  for (auto next = held_.begin(); !pause_ends_ && next != held_.end();)
    if (auto at = next++; at->second.due <= now)
      let_go(at->first, fate::kind::pass);
  if (held_.size() > room_)
    resume();
  return std::exchange(decided_, {});
}

} // namespace troupe::debug

#include "actors/controllers/shell/work_queue.hpp"

#include <algorithm>
#include <utility>

namespace troupe::control {

work_queue::lanes::iterator work_queue::lane_of(const std::string& key) {
  auto first = key.find('/');
  if (first == std::string::npos)
    return lanes_.try_emplace("").first;
  auto second = key.find('/', first + 1);
  return lanes_.try_emplace(key.substr(0, second == std::string::npos ? first : second)).first;
}

bool work_queue::has_room(lanes::iterator at) const {
  return at->second.busy < limits_.lane_keys && at->second.bytes < limits_.lane_bytes;
}

void work_queue::list(lanes::iterator at) {
  auto& of = at->second;
  if (of.ready.empty() && of.busy == 0)
    lanes_.erase(at);
  else if (!of.ready.empty() && has_room(at) && !std::exchange(of.listed, true))
    turns_.push_back(at);
}

void work_queue::release(const std::string& key) {
  auto was = busy_.extract(key);
  if (!was)
    return;
  auto at = lane_of(key);
  --at->second.busy;
  at->second.bytes -= was.mapped();
  list(at);
}

void work_queue::add(const std::string& key) {
  if (busy_.contains(key)) {
    again_.insert(key);
    return;
  }
  parked_.erase(key);
  if (!queued_.insert(key).second)
    return;
  auto at = lane_of(key);
  at->second.ready.push_back(key);
  list(at);
}

void work_queue::add_at(const std::string& key, instant at) {
  auto [known, fresh] = later_.try_emplace(key, at);
  if (!fresh) {
    if (known->second <= at)
      return;
    times_.erase({known->second, key});
    known->second = at;
  }
  times_.emplace(at, key);
}

void work_queue::wake(instant now) {
  while (!times_.empty() && times_.begin()->first <= now) {
    auto key = times_.begin()->second;
    times_.erase(times_.begin());
    later_.erase(key);
    add(key);
  }
}

std::optional<std::string> work_queue::next(instant now) {
  wake(now);
  while (!turns_.empty()) {
    auto at = turns_.front();
    turns_.pop_front();
    at->second.listed = false;
    if (!has_room(at))
      continue; // listed again when one of its keys is done
    auto key = std::move(at->second.ready.front());
    at->second.ready.pop_front();
    ++at->second.busy;
    list(at);
    queued_.erase(key);
    busy_.emplace(key, 0);
    return key;
  }
  return std::nullopt;
}

void work_queue::holds(const std::string& key, std::size_t bytes) {
  if (auto at = busy_.find(key); at != busy_.end()) {
    at->second += bytes;
    lane_of(key)->second.bytes += bytes;
  }
}

void work_queue::done(const std::string& key) {
  release(key);
  pauses_.erase(key);
  if (again_.erase(key) > 0)
    add(key);
}

void work_queue::failed(const std::string& key, instant now) {
  release(key);
  again_.erase(key); // the pause holds also for what happened meanwhile
  auto& pause = pauses_[key];
  pause = pause == duration{} ? limits_.first_pause : std::min(2 * pause, limits_.longest_pause);
  add_at(key, now + pause);
}

void work_queue::park(const std::string& key) {
  release(key);
  again_.erase(key);
  parked_.insert(key);
}

void work_queue::unpark() {
  for (const auto& key : std::exchange(parked_, {}))
    add(key);
}

void work_queue::unpark(const std::string& key) {
  if (parked_.contains(key))
    add(key);
}

void work_queue::postpone(const std::string& key, instant at) {
  release(key);
  again_.erase(key);
  add_at(key, at);
}

std::optional<instant> work_queue::next_at() const {
  if (!turns_.empty())
    return instant::min();
  if (times_.empty())
    return std::nullopt;
  return times_.begin()->first;
}

} // namespace troupe::control

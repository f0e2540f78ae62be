#include "actors/controllers/shell/work_queue.hpp"

#include <algorithm>
#include <utility>

namespace troupe::control {
namespace {

constexpr std::array hastes{haste::created, haste::changed, haste::usual};

std::string lane_name(const std::string& key) {
  auto first = key.find('/');
  if (first == std::string::npos)
    return "";
  auto second = key.find('/', first + 1);
  return key.substr(0, second == std::string::npos ? first : second);
}

} // namespace

bool work_queue::has_room(lane_at at) const {
  return at->second.busy < limits_.lane_keys && at->second.bytes < limits_.lane_bytes;
}

bool work_queue::may_serve(haste how) const {
  const auto& on = tracks_[static_cast<std::size_t>(how)];
  return !on.turns.empty()
         && (how == haste::usual
               ? on.busy < limits_.usual_keys
               : on.busy < limits_.hurried_keys && on.bytes < limits_.hurried_bytes);
}

void work_queue::list(haste how, lane_at at) {
  auto& of = at->second;
  if (of.ready.empty() && of.busy == 0 && !of.listed)
    track_of(how).lanes.erase(at);
  else if (!of.ready.empty() && has_room(at) && !std::exchange(of.listed, true))
    track_of(how).turns.push_back(at);
}

void work_queue::note_haste(const std::string& key, haste how) {
  if (how == haste::usual)
    return;
  auto& noted = hurried_[key];
  noted = std::max(noted, how);
}

haste work_queue::release(const std::string& key) {
  auto was = busy_.extract(key);
  if (!was)
    return haste::usual;
  const auto& [how, in, bytes] = was.mapped();
  --track_of(how).busy;
  track_of(how).bytes -= bytes;
  --in->second.busy;
  in->second.bytes -= bytes;
  list(how, in);
  return how;
}

void work_queue::add(const std::string& key, haste how) {
  if (busy_.contains(key)) {
    again_.insert(key);
    return note_haste(key, how);
  }
  parked_.erase(key);
  if (auto noted = hurried_.extract(key))
    how = std::max(how, noted.mapped());
  auto [known, fresh] = queued_.try_emplace(key);
  auto& place = known->second;
  if (!fresh) {
    if (how <= place.how)
      return;
    place.in->second.ready.erase(place.at);
    list(place.how, place.in);
  }
  auto in = track_of(how).lanes.try_emplace(lane_name(key)).first;
  place = {how, in, in->second.ready.insert(in->second.ready.end(), key)};
  list(how, in);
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
  for (auto how : hastes)
    while (may_serve(how)) {
      auto& on = track_of(how);
      auto at = on.turns.front();
      on.turns.pop_front();
      auto& of = at->second;
      of.listed = false;
      if (of.ready.empty() || !has_room(at)) {
        list(how, at); // it gets a turn again when one of its keys is done
        continue;
      }
      auto key = std::move(of.ready.front());
      of.ready.pop_front();
      ++of.busy;
      ++on.busy;
      list(how, at);
      queued_.erase(key);
      busy_.emplace(key, taken{how, at, 0});
      return key;
    }
  return std::nullopt;
}

void work_queue::holds(const std::string& key, std::size_t bytes) {
  if (auto at = busy_.find(key); at != busy_.end()) {
    at->second.bytes += bytes;
    at->second.in->second.bytes += bytes;
    track_of(at->second.how).bytes += bytes;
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
  note_haste(key, release(key));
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
  note_haste(key, release(key));
  again_.erase(key);
  add_at(key, at);
}

std::optional<instant> work_queue::next_at() const {
  if (std::ranges::any_of(hastes, [&](haste how) { return may_serve(how); }))
    return instant::min();
  if (times_.empty())
    return std::nullopt;
  return times_.begin()->first;
}

} // namespace troupe::control

#include "actors/kubelet/engine/book.hpp"

#include "config/base/effort.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace troupe::engine {
namespace {

constexpr unsigned last_echo = 8; // rounds after an end

/// What a list shows of one pod. Its print does not depend on the list's order.
struct listed_pod {
  std::set<std::string> ids;
  std::size_t print = 1;

  void add(const std::string& id, int state) {
    ids.insert(id);
    print += std::hash<std::string>{}(id + static_cast<char>('0' + state));
  }
};

} // namespace

void book::made(const std::string& id, const std::string& uid) {
  auto& p = pods_[uid];
  p.ids.insert(id);
  p.print = 0;
  p.made_in = lists_;
  p.made_as = ++makes_;
  p.empty = false;
  owners_[id] = uid;
}

void book::removed(const std::string& id) { removed_.push_back(id); }

void book::emptied(const std::string& uid, std::uint64_t as_of) {
  if (auto found = pods_.find(uid); found != pods_.end() && found->second.made_as <= as_of
                                    && !std::exchange(found->second.empty, true))
    emptied_.push_back(uid);
}

std::optional<std::string> book::heard(const runtime::change& of) {
  auto owner = owners_.find(of.id);
  if (owner == owners_.end())
    return std::nullopt;
  if (pods_.at(owner->second).empty)
    return std::string{};
  if (of.what != runtime::change::kind::started)
    ended_[owner->second] = 0;
  return owner->second;
}

void book::forget(const std::string& uid) {
  auto its = pods_.extract(uid);
  for (const auto& id : its.mapped().ids)
    owners_.erase(id);
  ended_.erase(its.key());
}

std::set<std::string> book::round() {
  for (const auto& id : std::exchange(removed_, {}))
    if (auto owner = owners_.extract(id))
      pods_.at(owner.mapped()).ids.erase(id);
  for (const auto& uid : std::exchange(emptied_, {}))
    if (auto found = pods_.find(uid); found != pods_.end() && found->second.empty)
      forget(uid);
  std::set<std::string> out;
  for (auto& [uid, rounds] : ended_)
    if (std::has_single_bit(++rounds))
      out.insert(uid);
  effort::visited(ended_.size());
  std::erase_if(ended_, [](const auto& one) { return one.second >= last_echo; });
  for (auto left = std::min(checked_in_turn, pods_.size()); left > 0; --left) {
    auto next = pods_.upper_bound(last_checked_);
    last_checked_ = (next == pods_.end() ? pods_.begin() : next)->first;
    out.insert(last_checked_);
  }
  return out;
}

std::set<std::string> book::take(const runtime::inventory& all) {
  effort::visited(all.sandboxes.size() + all.containers.size());
  std::map<std::string, listed_pod> shown;
  for (const auto& s : all.sandboxes)
    shown[s.pod.uid].add(s.id, static_cast<int>(s.state));
  for (const auto& c : all.containers)
    shown[c.pod_uid].add(c.id, static_cast<int>(c.state));
  std::set<std::string> changed;
  std::erase_if(pods_, [&](const auto& one) {
    const auto& [uid, p] = one;
    if (p.made_in == lists_ || shown.contains(uid))
      return false;
    if (!p.empty)
      changed.insert(uid);
    ended_.erase(uid);
    return true;
  });
  for (auto& [uid, now] : shown) {
    auto& p = pods_[uid];
    if (std::exchange(p.print, now.print) != now.print)
      changed.insert(uid);
    if (p.made_in == lists_)
      now.ids.merge(p.ids);
    p.ids = std::move(now.ids);
    p.empty = false;
  }
  owners_.clear();
  for (const auto& [uid, p] : pods_)
    for (const auto& id : p.ids)
      owners_[id] = uid;
  return changed;
}

} // namespace troupe::engine

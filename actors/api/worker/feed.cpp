#include "actors/api/worker/feed.hpp"

#include "config/base/effort.hpp"

#include <algorithm>

namespace troupe::api_worker {
namespace {

std::size_t bytes_held(const store::change& c) {
  return (c.now ? c.now->value.size() : 0) + (c.before ? c.before->value.size() : 0);
}

/// Without reading a body. False: the change is no event to that watch.
bool may_concern(const pipeline::seen_change& c, const pipeline::watch_plan& plan) {
  auto may = [&](const api::object_ptr& o, const std::string& node) {
    return o && (plan.node.empty() || plan.node == node) && plan.labels.matches(o->meta.labels);
  };
  return may(c.now, c.now_on) || may(c.before, c.before_on);
}

} // namespace

/// Null for what is no object.
const pipeline::seen_change* feed::see(entry& e) const {
  if (!e.seen)
    if (auto read = pipeline::see(*e.raw, objects_))
      e.seen = std::move(*read);
  return e.seen ? &*e.seen : nullptr;
}

std::vector<feed::reader_id> feed::add(const std::vector<store::change_ptr>& changes,
                                       revision up_to) {
  std::vector<reader_id> woken;
  auto is_first = next_ == 0;
  for (const auto& c : changes) {
    effort::visited();
    auto which = next_++;
    auto& e = kept_.emplace_hint(kept_.end(), which, entry{c})->second;
    bytes_ += bytes_held(*c);
    recent_bytes_ += bytes_held(*c);
    reached_ = std::max(reached_, c->at);
    range_end_ = c->last ? std::max(range_end_, c->at) : range_end_;
    if (const auto* seen = audience_.watches(c->key()) ? see(e) : nullptr)
      audience_.concerned(*seen, [&](reader_id who) {
        auto& [after, left] = readers_.at(who);
        if (c->at <= after)
          return;
        if (left.empty())
          woken.push_back(who);
        else if (left.back().which == which || left.front().which < lost_before_)
          return;
        left.push_back({which, c->at});
        ++e.readers;
      });
    age();
  }
  if (is_first) {
    first_changes_ = next_;
    first_bytes_ = bytes_;
  }
  reached_ = std::max(reached_, up_to);
  range_end_ = std::max(range_end_, up_to);
  return woken;
}

/// What is no longer recent stays only for its readers.
void feed::age() {
  while (next_ - first_recent_ > kept_for_newcomers || recent_bytes_ > bytes_for_newcomers) {
    auto at = kept_.find(first_recent_++);
    recent_bytes_ -= bytes_held(*at->second.raw);
    if (at->second.readers == 0)
      drop(at);
  }
}

void feed::drop(entries::iterator at) {
  start_ = std::max(start_, at->second.raw->at);
  bytes_ -= bytes_held(*at->second.raw);
  kept_.erase(at);
}

void feed::release(number which) {
  if (auto at = kept_.find(which);
      at != kept_.end() && --at->second.readers == 0 && which < first_recent_)
    drop(at);
}

void feed::trim() {
  auto too_many = [this] {
    auto has_first = kept_.begin()->first < first_changes_;
    return kept_.size() > most_kept + (has_first ? first_changes_ : 0)
           || bytes_ > most_kept_bytes + (has_first ? first_bytes_ : 0);
  };
  static_assert(most_kept > kept_for_newcomers && most_kept_bytes > bytes_for_newcomers,
                "what is one too many is not recent");
  while (kept_.size() > 1 && too_many()) {
    lost_before_ = kept_.begin()->first + 1;
    drop(kept_.begin());
  }
}

void feed::join(reader_id who, const pipeline::watch_plan& plan, revision after) {
  audience_.add(who, plan);
  auto& left = readers_.emplace(who, reader{after}).first->second.left;
  for (auto at = kept_.rbegin(); at != kept_.rend() && at->second.raw->at > after; ++at) {
    effort::visited();
    auto& [which, e] = *at;
    if (const auto* seen = plan.wants(e.raw->key()) ? see(e) : nullptr;
        seen != nullptr && may_concern(*seen, plan)) {
      left.push_back({which, e.raw->at});
      ++e.readers;
    }
  }
  std::ranges::reverse(left);
}

void feed::leave(reader_id who) {
  audience_.remove(who);
  if (auto gone = readers_.extract(who))
    for (const auto& one : gone.mapped().left)
      release(one.which);
}

bool feed::has(reader_id who) const {
  const auto& left = readers_.at(who).left;
  return left.empty() || left.front().which >= lost_before_;
}

bool feed::read(reader_id who, const std::function<bool(const pipeline::seen_change&)>& visit) {
  auto& left = readers_.at(who).left;
  auto end = left.begin();
  for (bool more = true; end != left.end() && (more || end->at == std::prev(end)->at); ++end)
    more = visit(*kept_.at(end->which).seen) && more;
  std::for_each(left.begin(), end, [this](const unread& one) { release(one.which); });
  left.erase(left.begin(), end);
  if (left.empty() && left.capacity() > kept_for_newcomers)
    left.shrink_to_fit();
  return left.empty();
}

revision feed::position(reader_id who) const {
  const auto& [after, left] = readers_.at(who);
  return left.empty() ? std::max(after, reached_) : left.front().at - 1;
}

std::vector<feed::reader_id> feed::readers() const {
  std::vector<reader_id> out;
  out.reserve(readers_.size());
  for (const auto& [who, r] : readers_)
    out.push_back(who);
  std::ranges::sort(out);
  return out;
}

} // namespace troupe::api_worker

#include "actors/api/worker/feed.hpp"

namespace troupe::api_worker {

namespace {

constexpr std::size_t most_kept_bytes = 16U << 20U; // for readers that lag

std::size_t bytes_held(const pipeline::seen_change& c) {
  auto of = [](const api::object_ptr& o) { return o && o->body ? o->body->size() : 0; };
  return of(c.now) + of(c.before);
}

} // namespace

void feed::add(change_ptr what) {
  bytes_ += bytes_held(*what);
  kept_.push_back(std::move(what));
}

bool feed::read(reader& r, const std::function<bool(const pipeline::seen_change&)>& visit) const {
  for (bool more = true; more && r.next < end(); ++r.next) {
    const auto& c = *kept_[r.next - first_];
    if (c.at <= r.at.after)
      continue;
    if (r.pass > 0) {
      --r.pass;
      continue;
    }
    more = visit(c);
    r.at = c.last ? progress{.after = c.at} : progress{r.at.after, r.at.since + 1};
  }
  if (r.next < end())
    return false;
  if (up_to_ > r.at.after && (kept_.empty() || kept_.back()->at <= up_to_))
    r.at = {.after = up_to_};
  return r.at.since == 0;
}

void feed::trim(std::uint64_t least) {
  auto plenty = [this] {
    return kept_.size() > kept_for_newcomers || bytes_ > bytes_for_newcomers;
  };
  while (kept_.size() > most_kept || (bytes_ > most_kept_bytes && kept_.size() > 1)
         || (first_ < least && plenty())) {
    bytes_ -= bytes_held(*kept_.front());
    start_ = kept_.front()->at;
    kept_.pop_front();
    ++first_;
  }
}

} // namespace troupe::api_worker

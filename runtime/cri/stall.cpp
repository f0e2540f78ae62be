#include "runtime/cri/stall.hpp"

#include <algorithm>

namespace troupe::cri {
namespace {

/// Whether a connection has brought too little to show in the pull's files, but something. One
/// that has brought more belongs to another pull.
bool trickles(const pull_sight& before, const pull_sight& now) {
  auto most = stall_watch::piece * (now.open.size() + 1); // HTTP/2 carries all on one connection
  return std::ranges::any_of(now.received, [&](const auto& one) {
    auto then = before.received.find(one.first);
    return then != before.received.end() && one.second > then->second
           && one.second - then->second < most;
  });
}

} // namespace

bool stall_watch::has_moved(const pull_sight& seen) const {
  if (seen.open.empty() && seen.finished > 0)
    return true; // it expects nothing of the registry
  const auto& last = quiet_.back().second;
  auto begun = std::ranges::any_of(seen.open, [](const auto& one) { return one.second > 0; });
  auto queued = shares_slots_ && !seen.open.empty() && !begun;
  return seen.finished != last.finished || seen.open != last.open
         || (queued && seen.of_node != last.of_node);
}

bool stall_watch::stalled(pull_sight seen, duration now) {
  if (!quiet_.empty() && has_moved(seen))
    quiet_.clear();
  quiet_.emplace_back(now, std::move(seen));
  while (quiet_.size() > 1 && now - quiet_[1].first >= deadline_)
    quiet_.pop_front();
  return now - quiet_.front().first >= deadline_
         && !trickles(quiet_.front().second, quiet_.back().second);
}

bool shares_download_slots(std::string_view version) {
  if (version.starts_with('v'))
    version.remove_prefix(1);
  return !version.starts_with("1.") && !version.starts_with("2.0.");
}

} // namespace troupe::cri

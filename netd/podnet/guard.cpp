#include "netd/podnet/guard.hpp"

#include "netd/host/command.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace troupe::netd {
namespace {

result<std::string> list_guard() {
  return host::output_of({"nft", std::string{"list table "} + guard_table});
}

/// While another program prepares a transaction, the kernel's lists can skip or repeat entries. So
/// a listing counts when it is the expected one, or comes twice in a row.
template <class Expected> result<guard_listing> steady_guard(Expected is_expected) {
  std::string last;
  for (int tries = 5;; --tries) {
    OR_RETURN(auto listed, list_guard());
    if (auto out = read_guard(listed); is_expected(out) || listed == last || tries == 1)
      return out;
    last = std::move(listed);
  }
}

result<void> run_guard_script(const std::string& script) {
  if (auto done = host::output_of({"nft", "-f", "-"}, script); !done)
    return failure{.message = "write the overlay's guard with nft: " + done.error().message};
  return {};
}

bool guards_nothing(const guard_frame& f) {
  return f.overlays.vxlan_port == 0 && f.overlays.udp_port == 0;
}

} // namespace

void overlay_guard::count(const guarded_peer& peer, int by) {
  changed_.try_emplace(peer, peers_.contains(peer));
  if ((peers_[peer] += by) == 0)
    peers_.erase(peer);
}

result<void> overlay_guard::write_whole() {
  written_.reset();
  if (guards_nothing(frame_)) {
    CHECK_RETURN(remove_guard());
    written_.emplace();
    return {};
  }
  std::set<guarded_peer> all;
  for (const auto& [peer, nodes] : peers_)
    all.insert(peer);
  CHECK_RETURN(run_guard_script(guard_script(frame_) + peers_script("add", all)));
  OR_RETURN(auto listed, steady_guard([](const guard_listing&) { return false; }));
  written_ = std::move(listed.rules);
  return {};
}

result<void> overlay_guard::commit(const guard_frame& frame) {
  std::set<guarded_peer> come;
  std::set<guarded_peer> gone;
  for (const auto& [peer, was] : std::exchange(changed_, {}))
    if (was != peers_.contains(peer))
      (was ? gone : come).insert(peer);
  if (std::exchange(frame_, frame) != frame || !written_)
    return write_whole();
  const auto script = peers_script("add", come) + peers_script("delete", gone);
  return script.empty() || guards_nothing(frame) || run_guard_script(script) ? result<void>{}
                                                                             : write_whole();
}

result<bool> overlay_guard::repair() {
  if (guards_nothing(frame_))
    return false;
  const auto generation = rules_.now();
  if (written_ && generation && checked_at_ == *generation)
    return false;
  const auto is_intact = [&](const guard_listing& there) {
    return written_ == there.rules && std::ranges::equal(there.peers, std::views::keys(peers_));
  };
  const bool known = written_.has_value();
  if (const auto there = steady_guard(is_intact); there && is_intact(*there)) {
    checked_at_ = generation ? std::optional{*generation} : std::nullopt;
    return false;
  }
  CHECK_RETURN(write_whole());
  return known;
}

result<void> remove_guard() {
  return list_guard() ? run_guard_script(std::string{"delete table "} + guard_table + '\n')
                      : result<void>{};
}

} // namespace troupe::netd

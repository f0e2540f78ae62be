#include "actors/main/address/election.hpp"

#include <algorithm>

namespace troupe::address {
namespace {

constexpr duration renew_every = 1s;
/// A winner adds the address within this time of its write, or not at all. So long the others wait.
constexpr duration take_within = 1s;
constexpr duration longest_between_announcements = 10s;

} // namespace

void election::round() {
  if (on_.has_address())
    keep();
  else
    contend();
}

void election::keep() {
  auto began = on_.now();
  if (began < renew_at_)
    return;
  auto now = on_.read();
  if (!now)
    return; // without a majority the address runs out
  if (now->holder != name_ && !(as_leader_ && on_.leads() && now->version == version_))
    return on_.drop();
  if (!on_.has_address())
    return; // it ran out meanwhile, and may be another's
  on_.hold();
  renew_at_ = began + renew_every;
  if (began < announce_at_)
    return;
  announce_at_ = began + std::min(began - held_since_, longest_between_announcements);
  on_.announce();
  on_.is_answered(); // the ground reports a machine that uses it too
}

void election::contend() {
  auto probed = on_.now();
  if (on_.is_answered()) {
    alive_at_ = on_.now();
    return;
  }
  auto was = on_.read();
  if (!was)
    return;
  if (version_ != was->version) {
    version_ = was->version;
    alive_at_ = on_.now();
  }
  bool vacant = was->holder.empty() || was->holder == name_;
  if (!vacant && probed - alive_at_ < take_within)
    return;
  auto began = on_.now();
  auto written = on_.write(*was, name_);
  // The API must be reachable to delete something.
  as_leader_ = !written && written.error().reason == reason::storage_full && on_.leads();
  if ((!written && !as_leader_) || on_.now() - began >= take_within)
    return;
  on_.hold();
  on_.announce();
  held_since_ = began;
  announce_at_ = renew_at_ = began + renew_every;
}

void election::leave() {
  if (!on_.has_address())
    return;
  on_.drop();
  if (auto was = on_.read(); was && was->holder == name_)
    (void)on_.write(*was, ""); // else the others wait a second longer
}

} // namespace troupe::address

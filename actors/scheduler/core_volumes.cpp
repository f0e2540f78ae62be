// A pod whose claims wait for their first consumer keeps its node while they are being bound, and
// is bound itself only when their volumes are there and can be reached.
#include "actors/scheduler/core.hpp"
#include "actors/scheduler/plugins/volumes.hpp"

namespace troupe::scheduler {
namespace {

constexpr duration provisioning_limit = 10min;

enum class claims_are : std::uint8_t { ready, under_way, not_coming };

claims_are progress_of(const picture& p, const shape& s, node_id n) {
  if (p.columns().live[n] == 0)
    return claims_are::not_coming;
  auto out = claims_are::ready;
  for (auto id : s.claims) {
    const auto& c = p.storage().claim(id);
    if (c.wish) { // a provisioner that cannot serve the node takes its name off the claim
      if (c.node != p.text(p.rest(n).name) && p.storage().shelf().kept_for(*c.wish) == nullptr)
        return claims_are::not_coming;
      out = claims_are::under_way;
    } else if (c.state != claim_state::bound) {
      return claims_are::not_coming;
    } else if (auto v = volumes::reach_bound(p, c, n); !v) {
      if (v.against != &volumes::missing)
        return claims_are::not_coming;
      out = claims_are::under_way; // news of the claim came before that of its volume
    }
  }
  return out;
}

} // namespace

void core::order_volumes(pod_id p, instant now, decision& out) {
  const auto& s = picture_.shape_of(picture_.pod(p).shape);
  auto n = picture_.pod(p).node;
  if (s.claims.empty() || progress_of(picture_, s, n) == claims_are::ready)
    return;
  auto& orders = out.volumes_first.emplace();
  volumes::provide(picture_, s, n, &orders);
  for (const auto& order : orders)
    picture_.storage().assume(order, out.node);
  awaiting_[p] = {orders, now + provisioning_limit};
}

void core::look_at_awaited(std::size_t most, instant now, std::vector<decision>& out) {
  for (auto at = awaiting_.begin(); at != awaiting_.end() && out.size() < most;) {
    auto one = at++;
    in_hand_ = ref(one->first);
    const auto& pod = picture_.pod(one->first);
    auto progress = progress_of(picture_, picture_.shape_of(pod.shape), pod.node);
    if (progress == claims_are::ready) {
      auto& d = out.emplace_back();
      d.pod = ref(one->first);
      d.node = picture_.text(picture_.rest(pod.node).name);
      awaiting_.erase(one);
    } else if (progress == claims_are::not_coming || now >= one->second.until) {
      bind_failed(pod.uid, now);
    }
  }
}

void core::stop_awaiting(pod_id p, instant now) {
  if (auto was = awaiting_.extract(p)) {
    for (const auto& order : was.mapped().orders)
      picture_.storage().take_back(order);
    queue_.happened(some_volume, now);
  }
}

} // namespace troupe::scheduler

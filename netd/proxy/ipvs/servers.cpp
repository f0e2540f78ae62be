#include "netd/proxy/ipvs/servers.hpp"

#include <linux/ip_vs.h>
#include <utility>

namespace troupe::netd::ipvs {

std::uint32_t flags_for(const std::string& scheduler) {
  // Else sh refuses the clients whose hash leads to an endpoint of weight 0.
  return scheduler == "sh" ? IP_VS_SVC_F_SCHED_SH_FALLBACK : 0;
}

void servers::inherit(const std::string& place, std::uint32_t mark) {
  if ((mark & own_mask) != own_mark || mark == own_mark)
    return;
  all_.try_emplace(mark); // also without a server: the old rules set it, so no other way may get it
  touched_.insert(mark);
  inherited_[place] = mark;
}

std::uint32_t servers::new_mark(protocol over) {
  for (;;) {
    last_ = last_ % (udp_bit - 1) + 1;
    const auto mark = own_mark | (over == protocol::udp ? udp_bit : 0) | last_;
    if (!all_.contains(mark))
      return mark;
  }
}

/// dh knows no way around an endpoint of weight 0. So the way gets a new virtual server, and the
/// old one only finishes its connections.
bool servers::can_serve(std::uint32_t mark, const endpoint_set& to) const {
  const auto& s = all_.at(mark);
  return scheduler_ != "dh" || (mark & udp_bit) != 0
         || (s.resting.empty() && to.since(s.serving).gone.empty());
}

std::uint32_t servers::put(const std::string& place, protocol over, const endpoint_set& to) {
  if (auto earlier = inherited_.extract(place))
    marks_.insert(std::move(earlier));
  auto& mark = marks_[place];
  if (mark != 0 && (to.empty() || !can_serve(mark, to))) {
    all_.at(mark).wanted = {};
    touched_.insert(mark);
    mark = 0;
  }
  if (to.empty()) {
    marks_.erase(place);
    return 0;
  }
  if (mark == 0)
    mark = new_mark(over);
  all_[mark].wanted = to;
  touched_.insert(mark);
  return mark;
}

bool servers::seen(std::uint32_t mark, const virtual_server* there) {
  auto& s = all_[mark];
  server now{.wanted = s.wanted, .exists = there != nullptr};
  if (there != nullptr) {
    now.altered = there->scheduler != scheduler_ || there->flags != flags_for(scheduler_);
    now.unfit = s.unfit;
    for (const auto& real : there->reals) {
      now.unfit.erase(real.at);
      const bool wanted = s.wanted.contains(real.at);
      if (wanted ? real.weight == 1 && real.plain : real.weight != 0)
        now.serving.insert(real.at);
      else
        now.resting.insert(real.at);
      if (!wanted && real.weight == 0 && real.connections == 0)
        now.finished.insert(real.at);
    }
    for (const auto& real : now.unfit)
      now.serving.insert(real);
  }
  const bool differs =
    now.exists != s.exists || now.altered || now.serving != s.serving || now.resting != s.resting;
  if (differs)
    s = std::move(now);
  else // `serving` goes on sharing its nodes with `wanted`
    s.finished = std::move(now.finished);
  if (differs || !s.finished.empty() || s.serving != s.wanted || s.wanted.empty())
    touched_.insert(mark);
  return differs;
}

void servers::follow(std::uint32_t mark, server& s, std::vector<step>& out) const {
  if (!s.exists || s.altered)
    out.push_back({s.exists ? step::set_server : step::add_server, mark});
  const bool drains = (mark & udp_bit) == 0 && (s.wanted.empty() || scheduler_ != "dh");
  const auto change = s.wanted.since(s.serving);
  for (const auto& real : change.added)
    out.push_back({s.resting.erase(real) != 0 ? step::set_real : step::add_real, mark, real, 1});
  for (const auto& real : change.gone) {
    if (s.unfit.erase(real) != 0)
      continue;
    out.push_back({drains ? step::set_real : step::delete_real, mark, real, 0});
    if (drains)
      s.resting.insert(real);
  }
  if (!drains)
    s.finished = s.resting;
  for (const auto& real : s.finished)
    if (s.resting.erase(real) != 0)
      out.push_back({step::delete_real, mark, real, 0});
  s.finished.clear();
  s.serving = s.wanted;
  s.exists = true;
  s.altered = false;
}

servers::steps servers::take_steps() {
  steps out;
  inherited_.clear();
  for (const auto mark : std::exchange(touched_, {})) {
    auto& s = all_.at(mark);
    if (!s.wanted.empty()) {
      follow(mark, s, out.before);
      continue;
    }
    if (s.exists)
      follow(mark, s, out.after);
    if (!s.resting.empty())
      continue;
    if (s.exists)
      out.after.push_back({step::delete_server, mark});
    all_.erase(mark);
  }
  return out;
}

std::vector<std::uint32_t> servers::marks() const {
  std::vector<std::uint32_t> out;
  out.reserve(all_.size());
  for (const auto& [mark, s] : all_)
    out.push_back(mark);
  return out;
}

bool servers::is_draining(std::uint32_t mark) const {
  const auto found = all_.find(mark);
  return found != all_.end() && !found->second.resting.empty();
}

} // namespace troupe::netd::ipvs

#include "netd/proxy/userspace/orders.hpp"

#include "netd/apart/packing.hpp"

#include <utility>

namespace troupe::netd::userspace {
namespace {

// Bindings: a new member does not compile until it is named here.
struct packing : apart::packing<packing> {
  using apart::packing<packing>::one;
  void one(endpoint& x) { (*this)(x.ip, x.port); }
  void one(way_change& x) {
    auto& [over, at, masquerade, sticky_seconds, gone, added] = x;
    (*this)(over, at, masquerade, sticky_seconds, gone, added);
  }
  void one(order& x) {
    auto& [changes, pods, meeting, limits] = x;
    auto& [connections, sessions, session_seconds] = limits;
    (*this)(changes, pods, meeting, connections, sessions, session_seconds);
  }
};

} // namespace

ip_range shadow_of(ip_range pods) {
  // Both are reserved: 240.0.0.0/4 and 100::/8.
  auto& first = pods.base.front();
  if (pods.family == ip_family::v4)
    first = static_cast<std::uint8_t>(first >= 0xf0 ? first ^ 0x08U : first | 0xf0U);
  else
    first = first == 1 ? 2 : 1;
  return pods;
}

std::string packed(order what) {
  packing to;
  to(what);
  return apart::framed(std::move(to.out));
}

order unpacked(std::string_view bytes) {
  packing from{{.reads = true, .in = bytes}};
  order out;
  from(out);
  return out;
}

void told_ways::put(protocol over, const way& to, std::uint32_t sticky_seconds) {
  const key at{over, {to.address, to.port}};
  if (to.endpoints.empty() && !all_.contains(at))
    return;
  auto& e = all_[at];
  if (e.wanted != to.endpoints || e.masquerade != to.masquerade
      || e.sticky_seconds != sticky_seconds)
    touched_.insert(at);
  e = {to.endpoints, e.told, to.masquerade, sticky_seconds};
}

void told_ways::lost() {
  for (auto& [at, e] : all_) {
    e.told = {};
    touched_.insert(at);
  }
}

told_ways::changes told_ways::take_changes() {
  changes out;
  for (const auto& at : std::exchange(touched_, {})) {
    auto& e = all_.at(at);
    auto change = e.wanted.since(e.told);
    (e.wanted.empty() ? out.after : out.before)
      .push_back({at.first, at.second, e.masquerade, e.sticky_seconds, std::move(change.gone),
                  std::move(change.added)});
    e.told = e.wanted;
    if (e.wanted.empty())
      all_.erase(at);
  }
  return out;
}

} // namespace troupe::netd::userspace

#include "tests/unit/netd/packets/oracle.hpp"

namespace troupe::netd::packets {
namespace {

/// Of Services that want the same way, the first with endpoints has it, or else the first.
const way* way_at(const orders& given, const packet& p, const std::string& address, bool outer) {
  const way* out = nullptr;
  for (const auto& [name, routes] : given.services)
    for (const auto& r : routes)
      for (const auto& w : r.ways)
        if (static_cast<transport>(r.over) == p.over && w.address == address && w.port == p.to.port
            && w.for_outside == outer
            && (out == nullptr || (out->endpoints.empty() && !w.endpoints.empty())))
          out = &w;
  return out;
}

/// Those that the packet may take, the strongest first.
std::vector<const way*> ways_for(const orders& given, const machine& on, const packet& p) {
  const bool by_port = on.has(p.to.ip) && !on.is_loopback(p.to.ip);
  const bool ceded = p.from != origin::pod_here && holds(given.options.ceded, p.to.ip);
  const bool outside = p.from == origin::outside;
  std::vector<const way*> out{outside ? way_at(given, p, p.to.ip, true) : nullptr,
                              outside && by_port ? way_at(given, p, "", true) : nullptr,
                              ceded ? nullptr : way_at(given, p, p.to.ip, false),
                              by_port ? way_at(given, p, "", false) : nullptr};
  std::erase(out, nullptr);
  return out;
}

/// `by` is null for a packet that takes no way.
outcome arrival(const proxy_options& o, const machine& on, const packet& p, const way* by,
                const endpoint& at) {
  const bool from_pods = holds(o.cluster_cidr, p.source);
  const bool leaves_cluster = from_pods && p.from != origin::node && !holds(o.cluster_cidr, at.ip)
                              && !holds(o.no_masquerade, at.ip);
  // A packet that comes in for the machine itself keeps its source.
  const bool goes_out = p.from == origin::node || !on.has(at.ip);
  if (at == p.to)
    return {.masqueraded = goes_out && leaves_cluster};
  const bool answer_passes_by =
    at.ip == p.source || (!from_pods && holds(o.service_cidr, p.to.ip))
    || (o.bridge_passes_by && from_pods && on.interface_to(at.ip) == o.bridge);
  return {outcome::kind::translated, at,
          goes_out && (by->masquerade || leaves_cluster || answer_passes_by)};
}

fate surely(outcome::kind is) { return {{outcome{is}, 1}}; }

} // namespace

fate expected_fate(const orders& given, const machine& on, const packet& p) {
  const auto& o = given.options;
  if (p.over == transport::solicitation)
    return surely(outcome::kind::untouched);
  const auto ways = ways_for(given, on, p);
  for (const auto* w : ways)
    if (p.from != origin::node && !w->address.empty() && !w->allowed.empty()
        && !holds(w->allowed, p.source))
      return surely(outcome::kind::dropped);
  for (const auto* w : ways) {
    fate out;
    for (const auto& e : w->endpoints.sorted())
      out[arrival(o, on, p, w, e)] = 1.0 / static_cast<double>(w->endpoints.size());
    if (!out.empty())
      return out;
    if (w->drops)
      return surely(outcome::kind::dropped);
  }
  if (!ways.empty())
    return surely(outcome::kind::refused);
  if (holds(o.service_cidr, p.to.ip) && !on.has(p.to.ip) && !holds(o.spared, p.to.ip))
    return surely(p.over == transport::ping ? outcome::kind::dropped : outcome::kind::refused);
  return {{arrival(o, on, p, nullptr, p.to), 1}};
}

} // namespace troupe::netd::packets

#include "netd/upkeep/probing.hpp"

namespace troupe::netd {

probe_round::probe_round(fitting& cluster, std::uint16_t port) {
  const auto self = cluster.now().plan.self;
  if (!self)
    return;
  for (const auto& n : cluster.to_probe()) {
    const auto family = family_of(n.pod_cidr);
    const auto own = address_of(*self, family_of(n.address));
    if (own.empty() || family != family_of(self->pod_cidr)) { // no probe can be sent
      cluster.note_probe(n.address, false, false);
      continue;
    }
    firsts_.push_back(probes_.size());
    probes_.push_back({own, n.address, port, true});
    probes_.push_back({gateway_of(self->pod_cidr), gateway_of(n.pod_cidr), port});
    // From the node's address, so that the answer does not depend on the other's choice.
    if (auto device = cluster.way_around(n); !device.empty())
      probes_.push_back({address_of(*self, family), gateway_of(n.pod_cidr), port, false, device});
  }
}

void probe_round::note(fitting& cluster, const std::vector<bool>& answers) const {
  for (const auto at : firsts_) {
    const bool went_around = at + 2 < probes_.size() && !probes_[at + 2].device.empty();
    cluster.note_probe(probes_[at].to, answers[at], answers[at + 1],
                       went_around ? std::optional<bool>{answers[at + 2]} : std::nullopt);
  }
}

} // namespace troupe::netd

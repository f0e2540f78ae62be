// One round of probes of other nodes' pods: what to send, and what the answers say. Pure.
#pragma once

#include "netd/host/probe.hpp"
#include "netd/upkeep/fit.hpp"

namespace troupe::netd {

class probe_round {
public:
  /// Takes the nodes whose turn it is. `port`: the kubelets'.
  probe_round(fitting& cluster, std::uint16_t port);

  const std::vector<host::probe>& probes() const { return probes_; }
  /// `answers`: one for each probe. The cluster may have changed meanwhile.
  void note(fitting& cluster, const std::vector<bool>& answers) const;

private:
  /// For each node: itself, its gateway, and perhaps its gateway by the routers.
  std::vector<host::probe> probes_;
  std::vector<std::size_t> firsts_; // where those of a node begin
};

} // namespace troupe::netd

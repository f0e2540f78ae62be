// Host ports are rules of iptables, which the CNI plugin portmap writes once, when a pod starts.
#pragma once

#include "netd/podnet/plan.hpp"

#include <set>

namespace troupe::netd {

class host_ports {
public:
  explicit host_ports(podnet_options options) : options_(std::move(options)) {}

  /// Has the plugin write the rules that somebody removed, and removes those of pods that are gone.
  /// True: it wrote some.
  result<bool> restore();
  /// The next `restore` may have work even if no rule changes.
  bool unsettled() const { return !missed_.empty(); }

private:
  result<bool> restore(ip_family family, const std::set<std::string>& missed);

  podnet_options options_;
  std::set<std::string> missed_; // sandboxes without rules at the last look
};

/// "iptables" or "ip6tables".
std::string iptables_of(ip_family family);

/// For `iptables-restore --noflush`, from `iptables-save -t nat`: removes the rules of Troupe's
/// sandboxes that are not in `staying`, and with `frame` the plugin's own chains if nobody else
/// uses them. Empty: there is nothing to remove. Pure.
std::string host_port_removal(const std::string& saved, const std::set<std::string>& staying,
                              bool frame);

} // namespace troupe::netd

// The rules that hand packets to IPVS, and the virtual servers that they need. Pure.
#pragma once

#include "netd/proxy/ipvs/servers.hpp"
#include "netd/proxy/nftables/detour.hpp"

namespace troupe::netd::ipvs {

/// Takes every way but those with affinity, those that lead to themselves, the node's stand-in,
/// and UDP over IPv6. (docs/adr/0048)
class rules final : public detour {
public:
  rules(ip_family family, std::string scheduler) : wanted(std::move(scheduler)), family_(family) {}

  std::string name() const override { return "ipvs"; }
  std::string script(const proxy_options& o) const override;
  std::optional<turn> serve(const request& now) override;

  /// The maps from a way to its mark.
  static std::vector<std::string> maps();
  /// Such a map has these elements in the kernel. See servers::inherit.
  void inherit(const std::string& map, const std::map<std::string, std::string>& elements);

  servers wanted;

private:
  ip_family family_;
};

} // namespace troupe::netd::ipvs

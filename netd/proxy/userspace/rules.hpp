// The rules that lead packets to the proxy, and the ways that it must know. Pure.
#pragma once

#include "netd/proxy/nftables/detour.hpp"
#include "netd/proxy/userspace/orders.hpp"

namespace troupe::netd::userspace {

/// Takes every way but SCTP, those that are only for outside clients, and the node's stand-in.
class rules final : public detour {
public:
  std::string name() const override { return "userspace"; }
  std::string script(const proxy_options& o) const override;
  std::optional<turn> serve(const request& now) override;

  std::uint16_t port = 0; // the proxy's; set before `script`
  told_ways ways;
};

} // namespace troupe::netd::userspace

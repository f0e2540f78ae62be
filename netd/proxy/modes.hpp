// The proxy modes: which applier each has, and what becomes of the others' rules.
#pragma once

#include "netd/proxy/iptables/back_end.hpp"
#include "netd/proxy/service_proxy.hpp"

#include <optional>

namespace troupe::netd {

enum class proxy_kind : std::uint8_t { nftables, iptables, ipvs, userspace };

struct proxy_choice {
  proxy_kind kind = proxy_kind::nftables;
  std::vector<proxy_options> families{}; // one or two
  std::string ipvs_scheduler = "rr";
  std::string data_dir{};                                // the node's
  std::optional<iptables::back_end> iptables_back_end{}; // nothing: that of the program iptables
};

/// Changes nothing yet. `invalid`, with the reason, for a mode that this machine cannot run. Once
/// its rules stand, the proxy removes what other modes, back ends and families have left.
result<std::unique_ptr<service_proxy>> open_proxy(proxy_choice wanted);

/// Of all modes and both families. When one fails the others are still removed.
result<void> remove_all_proxies(const std::string& data_dir);

} // namespace troupe::netd

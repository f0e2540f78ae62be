// The proxy modes: which applier each has.
#pragma once

#include "netd/proxy/service_proxy.hpp"

namespace troupe::netd {

enum class proxy_kind : std::uint8_t { nftables, iptables, ipvs, userspace };

struct proxy_choice {
  proxy_kind kind = proxy_kind::nftables;
  std::vector<proxy_options> families{}; // one or two
  std::string ipvs_scheduler = "rr";
  std::string data_dir{}; // the node's
};

/// Changes nothing yet. `invalid`, with the reason, for a mode that this machine cannot run.
result<std::unique_ptr<service_proxy>> open_proxy(const proxy_choice& wanted);

} // namespace troupe::netd

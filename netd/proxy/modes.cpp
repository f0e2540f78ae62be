#include "netd/proxy/modes.hpp"

#include "netd/proxy/nftables/table.hpp"

namespace troupe::netd {
namespace {

result<std::unique_ptr<applier>> open_applier(const proxy_choice& wanted, const proxy_options& o) {
  if (wanted.kind != proxy_kind::nftables)
    return failure{.reason = reason::invalid,
                   .message =
                     "proxyMode iptables, ipvs and userspace are not built; use nftables or none"};
  OR_RETURN(auto table, nft_table::open(o));
  return std::unique_ptr<applier>{std::move(table)};
}

} // namespace

result<std::unique_ptr<service_proxy>> open_proxy(const proxy_choice& wanted) {
  service_proxy::appliers all;
  for (const auto& options : wanted.families) {
    OR_RETURN(all[options.family], open_applier(wanted, options));
  }
  return std::make_unique<service_proxy>(std::move(all));
}

} // namespace troupe::netd

#include "netd/proxy/modes.hpp"

#include "netd/proxy/iptables/driver.hpp"
#include "netd/proxy/ipvs/director.hpp"
#include "netd/proxy/nftables/table.hpp"
#include "netd/proxy/userspace/keeper.hpp"

#include <algorithm>

namespace troupe::netd {
namespace {

/// Whether the machine can run the mode.
result<void> check_mode(const proxy_choice& wanted, const proxy_options& o) {
  if (wanted.kind == proxy_kind::iptables)
    return iptables::check_machine(o, wanted.iptables_back_end.value());
  if (wanted.kind == proxy_kind::ipvs)
    return ipvs::open_kernel(o.family, wanted.ipvs_scheduler)->check();
  return {};
}

/// Also on a machine that cannot run it.
result<std::unique_ptr<applier>> open_applier(const proxy_choice& wanted, const proxy_options& o) {
  if (wanted.kind == proxy_kind::iptables)
    return std::unique_ptr<applier>{
      std::make_unique<iptables::driver>(o, wanted.iptables_back_end.value())};
  if (wanted.kind == proxy_kind::ipvs)
    return ipvs::open_director(o, wanted.ipvs_scheduler,
                               ipvs::open_kernel(o.family, wanted.ipvs_scheduler));
  if (wanted.kind == proxy_kind::userspace)
    return userspace::open_keeper(o, wanted.data_dir);
  OR_RETURN(auto table, nft_table::open(o));
  return std::unique_ptr<applier>{std::move(table)};
}

/// Every way to serve Services that leaves something of its own in the machine.
std::vector<proxy_choice> all_modes(const std::string& data_dir) {
  return {{.kind = proxy_kind::iptables, .iptables_back_end = iptables::back_end::nft},
          {.kind = proxy_kind::iptables, .iptables_back_end = iptables::back_end::legacy},
          {.kind = proxy_kind::ipvs},
          {.kind = proxy_kind::userspace, .data_dir = data_dir},
          {.kind = proxy_kind::nftables, .data_dir = data_dir}};
}

bool is_needed(const proxy_choice& mode, ip_family family, const proxy_choice& by) {
  if (std::ranges::count(by.families, family, &proxy_options::family) == 0)
    return false;
  if (by.kind == proxy_kind::iptables)
    return mode.iptables_back_end == by.iptables_back_end;
  return mode.kind == by.kind || mode.kind == proxy_kind::nftables; // the others extend its table
}

result<void> remove_all_but(const proxy_choice& staying) {
  result<void> first;
  for (const auto& mode : all_modes(staying.data_dir))
    for (const auto family : {ip_family::v4, ip_family::v6}) {
      if (is_needed(mode, family, staying))
        continue;
      proxy_options options;
      options.family = family;
      auto one = open_applier(mode, options);
      if (auto done = one ? (*one)->remove() : one.error(); !done && first)
        first =
          failure{.message = "remove the rules of an earlier proxyMode: " + done.error().message};
    }
  return first;
}

} // namespace

result<std::unique_ptr<service_proxy>> open_proxy(proxy_choice wanted) {
  if (wanted.kind == proxy_kind::iptables && !wanted.iptables_back_end) {
    OR_RETURN(wanted.iptables_back_end, iptables::machine_back_end());
  }
  service_proxy::appliers all;
  for (const auto& options : wanted.families) {
    CHECK_RETURN(check_mode(wanted, options));
    OR_RETURN(all[options.family], open_applier(wanted, options));
  }
  return std::make_unique<service_proxy>(std::move(all),
                                         [wanted] { return remove_all_but(wanted); });
}

result<void> remove_all_proxies(const std::string& data_dir) {
  return remove_all_but({.data_dir = data_dir});
}

} // namespace troupe::netd

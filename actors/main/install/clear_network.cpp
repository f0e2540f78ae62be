#include "actors/main/install/clear.hpp"
#include "actors/network/drivers.hpp"
#include "netd/host/link.hpp"
#include "netd/host/route.hpp"
#include "netd/proxy/nftables/rules.hpp"

#include <nlohmann/json.hpp>

#include <nftables/libnftables.h>

namespace troupe::install {
namespace {

result<void> remove_table() {
  const std::unique_ptr<nft_ctx, void (*)(nft_ctx*)> context{nft_ctx_new(NFT_CTX_DEFAULT),
                                                             nft_ctx_free};
  if (!context || nft_ctx_buffer_error(context.get()) != 0)
    return failure{.message = "open nftables"};
  const auto table = "table ip " + netd::nft_options{}.table + "\n";
  if (nft_run_cmd_from_buffer(context.get(), ("add " + table + "delete " + table).c_str()) != 0)
    return failure{.message =
                     std::string{"remove the rules: "} + nft_ctx_get_error_buffer(context.get())};
  return {};
}

} // namespace

result<void> clear_network(const settings::node& with) {
  outcomes out;
  if (with.proxy != settings::proxy_mode::none)
    out.add(remove_table());
  if (with.network == settings::pod_network::none)
    return out.all();
  const auto pods = network::podnet_options_of(with);
  for (const auto& file : entries(pods.results))
    if (const auto port = netd::read_port(pods, runtime::text_of(file))) {
      out.add(host::delete_link(port->name));
      out.add(erase(file));
      // The pod's loopback device has a file of its own: NETWORK-SANDBOX-INTERFACE.
      const auto from = file.find('-', pods.results.size());
      out.add(
        erase(pods.results + "/cni-loopback" + file.substr(from, file.rfind('-') - from) + "-lo"));
    }
  out.add(erase(pods.cni_file));
  out.add(erase(pods.ipam_dir));
  out.add(host::delete_link(pods.bridge));
  OR_RETURN(auto routes, host::own_routes());
  for (const auto& one : routes)
    out.add(host::delete_route(one.destination));
  return out.all();
}

} // namespace troupe::install

#include "netd/upkeep/carriers.hpp"

#include "netd/host/command.hpp"
#include "netd/podnet/bgp/speaker.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/podnet/vxlan.hpp"

namespace troupe::netd {
namespace {

static_assert(bgp_table == host::learned_table,
              "the node must not take BIRD's routes for the machine's");

template <class T> result<std::shared_ptr<carrier>> as_carrier(result<std::shared_ptr<T>> made) {
  OR_RETURN(auto one, std::move(made));
  return std::shared_ptr<carrier>{std::move(one)};
}

/// An overlay never stands without its guard.
result<std::shared_ptr<carrier>> if_guarded(const std::string& mode,
                                            result<std::shared_ptr<carrier>> made) {
  if (made && !host::output_of({"nft", "--version"}))
    return failure{.reason = reason::invalid,
                   .message = "podNetwork " + mode
                              + ": the program nft is missing; install the "
                                "package nftables, or use podNetwork routes"};
  return made;
}

std::string bgp_folder(const podnet_options& options) { return options.data_dir + "/bgp"; }

} // namespace

result<opened_carriers> open_carriers(const podnet_options& options, bgp_options bgp) {
  const auto& ports = options.accepts;
  bgp.folder = bgp_folder(options);
  bgp.pod_ranges = pod_ranges(options);
  bgp.port = ports.bgp_port;
  const auto overlay = make_udp_overlay({pod_ranges(options), ports.udp_port});
  carrier_kinds kinds;
  kinds[pod_mode::vxlan] = {
    [ports] { return if_guarded("vxlan", make_vxlan(ports.vxlan_port, ports.vxlan_id)); },
    remove_vxlan};
  kinds[pod_mode::udp] = {[overlay] { return if_guarded("udp", as_carrier(overlay)); },
                          remove_udp_overlay};
  kinds[pod_mode::bgp] = {[bgp] { return as_carrier(make_bgp_speaker(bgp)); },
                          [folder = bgp.folder] { return remove_bgp(folder); }};
  OR_RETURN(auto all, carrier_set::open(options, std::move(kinds)));
  return opened_carriers{std::move(all), overlay.value_or(nullptr)};
}

result<void> remove_carriers(const podnet_options& options) {
  auto first = remove_vxlan();
  keep_first(first, remove_udp_overlay());
  if (first) // no overlay is left without its guard
    first = remove_guard();
  keep_first(first, remove_bgp(bgp_folder(options)));
  return first;
}

} // namespace troupe::netd

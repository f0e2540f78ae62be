#include "actors/main/node/node_network.hpp"

#include "actors/main/master/master_parts.hpp"
#include "netd/firewall/firewall.hpp"
#include "netd/host/link.hpp"
#include "netd/upkeep/carriers.hpp"
#include "netd/upkeep/removal.hpp"
#include "netd/upkeep/upkeep.hpp"

namespace troupe::program {
namespace {

void add_masters(netd::surroundings& to, const masters_known& known) {
  std::set<std::uint16_t> here(to.ports.begin(), to.ports.end());
  std::set<std::uint16_t> there = here;
  there.insert(known.api_port);
  for (const auto& master : known.all) {
    auto link = endpoint_of(master.address);
    if (!link)
      continue;
    to.masters.push_back(link->host);
    there.insert(link->port);
    if (link->host == to.address || host::interface_with(link->host))
      here.insert({link->port, known.api_port});
  }
  to.ports.assign(here.begin(), here.end());
  to.member_ports.assign(there.begin(), there.end());
}

} // namespace

result<network::drivers> start_network(const settings::node& with, const names::started& dns,
                                       std::function<masters_known()> masters,
                                       checkup::checks& checks) {
  const netd::surroundings fixed{.address = with.address,
                                 .dns_port = dns.server ? dns.server->port() : std::uint16_t{0},
                                 .ports = {with.port},
                                 .kubelet_port = with.port,
                                 .ipvs = with.proxy == settings::proxy_mode::ipvs};
  auto around = [fixed, masters = std::move(masters), names = dns.follower,
                 own = with.net.dns_address] {
    auto now = fixed;
    now.name_servers = names->machine->get().servers;
    std::erase(now.name_servers, own);
    add_masters(now, masters());
    return now;
  };
  OR_RETURN(auto made, network::make_drivers(with, around));
  // Another plugin may need the ports of the mode that this node had before.
  if (with.runtime != settings::runtime_kind::simulated && !made.pods)
    CHECK_RETURN(netd::remove_carriers(network::podnet_options_of(with)));
  if (auto upkeep = made.upkeep) {
    checks.push_back({"network", [upkeep] { return upkeep->look_at_network(); }});
    checks.push_back({"firewall", [upkeep] { return upkeep->look_at_firewall(); }});
  }
  if (with.runtime != settings::runtime_kind::simulated)
    checks.push_back({"names", [names = dns.follower] { return names->look(); }});
  return made;
}

result<void> remove_network(const settings::node& with) {
  if (with.runtime == settings::runtime_kind::simulated)
    return {};
  auto stopped = dns::stop_apart(names::meeting_of(with));
  auto options = network::podnet_options_of(with);
  if (with.network == settings::pod_network::none) // a bridge in that range is another plugin's
    options.cluster_cidr.clear();
  CHECK_RETURN(netd::remove_network(options));
  return stopped;
}

checkup::check ports_check(std::string address, std::vector<std::uint16_t> ports) {
  auto look = [wanted =
                 firewall::situation{.address = std::move(address), .ports = std::move(ports)},
               rules = std::make_shared<host::rule_generation>(),
               clear_at = std::optional<std::uint32_t>{}]() mutable -> checkup::findings {
    auto now = rules->now(); // fails for all but root
    if (!now || (clear_at == *now && !firewall::has_legacy_tables()))
      return {};
    auto routes = host::listed_routes(family_of(wanted.address) == ip_family::v6);
    auto here =
      netd::fit({}, {}, {wanted.address, routes ? *routes : std::vector<host::listed_route>{}});
    wanted.uplink = here.uplink;
    wanted.segment = here.segment;
    auto out = here.uplink == "lo" ? checkup::findings{} : firewall::look_at_ports(wanted);
    clear_at = out.empty() ? std::optional{*now} : std::nullopt;
    return out;
  };
  return {"firewall", look};
}

} // namespace troupe::program

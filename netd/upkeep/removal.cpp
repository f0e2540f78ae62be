#include "netd/upkeep/removal.hpp"

#include "netd/firewall/firewall.hpp"
#include "netd/host/command.hpp"
#include "netd/host/link.hpp"
#include "netd/podnet/pod_network.hpp"
#include "netd/proxy/modes.hpp"
#include "netd/upkeep/carriers.hpp"
#include "netd/upkeep/host_ports.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace troupe::netd {
namespace {

/// iptables makes its table when it is first used, and leaves it.
result<void> remove_if_bare(const std::string& table) {
  auto listed = host::output_of({"nft", "list table " + table});
  if (!listed)
    return {};
  std::istringstream lines{*listed};
  for (std::string line; std::getline(lines >> std::ws, line);) {
    auto of_iptables = line.starts_with("chain P") || line == "chain OUTPUT {"
                       || line == "chain INPUT {" || line == "chain FORWARD {"
                       || line.ends_with("policy accept;");
    if (!of_iptables && line != "}" && !line.starts_with("table "))
      return {};
  }
  CHECK_RETURN(host::output_of({"nft", "delete table " + table}));
  return {};
}

/// Last of all rules: also the tables that they leave bare.
result<void> remove_host_ports() {
  for (const auto family : {ip_family::v4, ip_family::v6}) {
    auto saved = host::output_of({iptables_of(family) + "-save", "-t", "nat"});
    if (auto script = host_port_removal(saved ? *saved : "", {}, true); !script.empty())
      CHECK_RETURN(
        host::output_of({iptables_of(family) + "-restore", "--noflush", "--wait=5"}, script));
  }
  for (const char* table : {"ip nat", "ip6 nat", "ip filter", "ip6 filter"})
    CHECK_RETURN(remove_if_bare(table));
  return {};
}

/// Also those of ranges that the settings no longer name.
result<void> remove_routes_and_bridge(const podnet_options& o) {
  OR_RETURN(auto routes, host::listed_routes(true));
  const auto pods = ip_range::parse(o.cluster_cidr);
  for (const auto& r : routes) {
    auto to = ip_range::parse(r.destination);
    if (r.own && to && to->bits != 0)
      CHECK_RETURN(host::delete_route(r.destination));
    if (r.device == o.bridge && to && pods && pods->holds(*to))
      CHECK_RETURN(host::delete_link(o.bridge));
  }
  return {};
}

result<void> remove_notes(const podnet_options& o) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> notes{o.ipam_dir, routed_file(o)};
  for (const auto& file : fs::directory_iterator(o.results, error))
    if (auto name = file.path().filename().string(); name.starts_with("troupe-")) {
      auto sandbox = name.substr(7, name.rfind('-') - 7); // NETWORK-SANDBOX-INTERFACE
      if (auto port = read_port(o, host::content_of(file.path())))
        CHECK_RETURN(host::delete_link(port->name));
      notes.push_back(file.path());
      notes.push_back(fs::path{o.results} / ("cni-loopback-" + sandbox + "-lo"));
    }
  for (const auto& path : notes)
    if (fs::remove_all(path, error); error)
      return system_failure("remove " + path.string(), error.value());
  if (fs::remove(o.results, error)) // only if it is empty
    fs::remove(fs::path{o.results}.parent_path(), error);
  return {};
}

} // namespace

result<void> remove_network(const podnet_options& options) {
  const result<void> steps[] = {remove_all_proxies(options.data_dir),
                                firewall::remove_rules(),
                                remove_host_ports(),
                                remove_carriers(options),
                                remove_routes_and_bridge(options),
                                host_gateway{options}.close(),
                                remove_notes(options)};
  const auto* failed = std::ranges::find_if(steps, [](const auto& done) { return !done; });
  return failed == std::end(steps) ? result<void>{} : *failed;
}

} // namespace troupe::netd

#include "netd/podnet/pod_network.hpp"

#include "netd/host/bridged.hpp"
#include "netd/host/command.hpp"
#include "netd/host/link.hpp"
#include "netd/host/sysctl.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace troupe::netd {
namespace {

using host::content_of;

/// Readers see the old content or the new. Not synced: after a power cut it is compared and
/// written again.
result<void> write_atomically(const std::string& path, const std::string& content) {
  auto next = path + ".next"; // a suffix that no CNI reader loads
  {
    std::ofstream out(next, std::ios::binary | std::ios::trunc);
    out << content << std::flush;
    if (!out)
      return system_failure("write " + next, errno);
  }
  std::error_code error;
  std::filesystem::rename(next, path, error);
  if (error)
    return system_failure("put " + next + " in place", error.value());
  return {};
}

result<void> make_directory(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error)
    return system_failure("make the folder " + path.string(), error.value());
  return {};
}

/// True: it was missing or down, or had no address of a family that the pod has.
result<bool> restore_bridge(const std::string& bridge, const pod_port& as) {
  bool restored = !host::is_up(bridge);
  if (!host::link_exists(bridge))
    CHECK_RETURN(host::create_bridge(bridge, "", as.mac));
  if (restored)
    CHECK_RETURN(host::set_up(bridge));
  for (const auto& gateway : as.gateways) {
    OR_RETURN(const auto there, host::addresses(bridge, family_of(gateway)));
    if (there.empty())
      CHECK_RETURN(host::add_address(bridge, gateway));
    restored |= there.empty();
  }
  return restored;
}

constexpr std::uint32_t usual_mtu = 1500;

} // namespace

void remove_torn_notes(const podnet_options& options) {
  std::error_code none; // no folder: no pods
  for (const auto& folder : {options.results, options.ipam_dir})
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder, none))
      if (file.is_regular_file(none) && file.path().filename() != "lock"
          && content_of(file.path()).find_first_not_of('\0') == std::string::npos)
        std::filesystem::remove(file, none);
}

void free_unused_addresses(const podnet_options& options) {
  std::error_code none;
  if (host::link_exists(options.bridge))
    return;
  for (const auto& file : std::filesystem::directory_iterator(options.results, none))
    if (auto port = read_port(options, content_of(file.path()));
        port && host::link_exists(port->name))
      return;
  for (const auto& file : std::filesystem::directory_iterator(options.ipam_dir + "/troupe", none))
    if (ip_range::parse(file.path().filename()))
      std::filesystem::remove(file, none);
}

std::string routed_file(const podnet_options& options) { return options.ipam_dir + ".routed"; }

std::optional<std::set<std::string>> read_routed(const podnet_options& options) {
  std::ifstream in{routed_file(options)};
  if (!in)
    return std::nullopt;
  std::set<std::string> out;
  for (std::string name; in >> name;)
    out.insert(name);
  return out;
}

result<void> write_routed(const podnet_options& options, const std::set<std::string>& names) {
  std::string lines;
  for (const auto& name : names)
    lines.append(name).append("\n");
  CHECK_RETURN(make_directory(options.ipam_dir));
  return write_atomically(routed_file(options), lines);
}

std::uint32_t link_mtu(const podnet_options& options, const node_network& self) {
  if (const auto named = options.device.empty() ? 0 : host::mtu_of(options.device); named != 0)
    return named;
  auto link = host::interface_with(self.address);
  return link ? link->mtu : usual_mtu;
}

host_gateway::host_gateway(podnet_options options) : options_(std::move(options)) {}

/// Lines of a kernel setting and the value that it had.
std::string host_gateway::settings_file() const { return options_.ipam_dir + ".sysctl"; }

result<void> host_gateway::set(const std::string& setting, const std::string& value) {
  OR_RETURN(auto before, host::read_sysctl(setting));
  if (before != value) {
    CHECK_RETURN(host::write_sysctl(setting, value));
    if (settings_.contains(setting))
      repairs_.insert("the kernel setting " + setting);
    if (auto noted = content_of(settings_file()); noted.find(setting) == std::string::npos) {
      CHECK_RETURN(make_directory(options_.ipam_dir));
      CHECK_RETURN(write_atomically(settings_file(), noted + setting + ' ' + before + '\n'));
    }
  }
  settings_.insert(setting);
  return {};
}

/// A machine that forwards IPv6 drops its routers' default routes, unless accept_ra is 2.
result<void> host_gateway::keep_router_advertisements() {
  std::error_code none;
  for (const auto& one : std::filesystem::directory_iterator("/proc/sys/net/ipv6/conf", none)) {
    const auto of = "net/ipv6/conf/" + one.path().filename().string();
    if (host::read_sysctl(of + "/accept_ra").value_or("") != "1"
        || host::read_sysctl(of + "/forwarding").value_or("") != "0")
      continue;
    if (auto done = set(of + "/accept_ra", "2"); !done && host::read_sysctl(of + "/accept_ra"))
      return done;
  }
  return {};
}

result<void> host_gateway::set_kernel() {
  CHECK_RETURN(set("net/ipv4/ip_forward", "1"));
  // Loose: an answer may come by another interface than the kernel would take.
  CHECK_RETURN(set("net/ipv4/conf/all/rp_filter", "2"));
  // Packets between pods of one bridge pass the service rules too: the answer of a pod that was
  // reached by its cluster IP must be translated back. Where the kernel cannot, the proxy has such
  // packets come by this node's address (netd/proxy).
  const bool filters = host::load_bridge_filter();
  if (filters)
    CHECK_RETURN(set(host::bridged_setting, "1"));
  if (!has_ipv6(pod_ranges(options_)))
    return {};
  const std::string forwarding = "net/ipv6/conf/all/forwarding";
  if (host::read_sysctl(forwarding).value_or("1") == "0")
    CHECK_RETURN(keep_router_advertisements());
  CHECK_RETURN(set(forwarding, "1"));
  return filters ? set("net/bridge/bridge-nf-call-ip6tables", "1") : result<void>{};
}

result<void> host_gateway::set_routes(const std::vector<host::route>& wanted) {
  OR_RETURN(auto own, host::own_routes());
  auto change = differ(options_, own, wanted);
  result<void> first;
  for (const auto& destination : change.gone)
    keep_first(first, host::delete_route(destination));
  auto before = std::exchange(routed_, {});
  for (const auto& r : wanted)
    routed_[r.destination] = r.via;
  for (const auto& r : change.set) {
    auto done = host::replace_route(r);
    if (!done)
      routed_.erase(r.destination);
    else if (auto was = before.find(r.destination); was != before.end() && was->second == r.via)
      repairs_.insert("the route to " + r.destination);
    keep_first(first, std::move(done));
  }
  return first;
}

result<void> host_gateway::change_routes(const podnet_plan& plan) {
  result<void> first;
  for (const auto& destination : plan.gone)
    if (routed_.erase(destination) != 0)
      keep_first(first, host::delete_route(destination));
  for (const auto& r : plan.routes) {
    auto done = host::replace_route(r);
    if (done)
      routed_[r.destination] = r.via;
    keep_first(first, std::move(done));
  }
  return first;
}

/// A bridge drops a frame that is too large for a port, and tells nobody. So a new pod gets the MTU
/// of those that run, and the node's answer "too big" serves for the overlay.
std::uint32_t host_gateway::pod_mtu(const podnet_plan& plan) const {
  if (options_.pod_mtu != 0)
    return options_.pod_mtu;
  const bool ipv6 = has_ipv6(pod_ranges(options_));
  return running_mtu_ != 0 ? carried_mtu(std::min(running_mtu_, link_mtu_), 0, ipv6)
                           : carried_mtu(link_mtu_, plan.overhead, ipv6);
}

result<void> host_gateway::write_cni(const podnet_plan& plan) {
  const auto there = content_of(options_.cni_file);
  if (!plan.self || (plan.waits && there.empty()))
    return {};
  auto text = cni_config(options_, subnets_of(options_, *plan.self), pod_mtu(plan), !plan.yields);
  if (there == text) {
    cni_text_ = text;
    return {};
  }
  CHECK_RETURN(make_directory(options_.ipam_dir));
  CHECK_RETURN(make_directory(std::filesystem::path(options_.cni_file).parent_path()));
  CHECK_RETURN(write_atomically(options_.cni_file, text));
  if (std::exchange(cni_text_, text) == text)
    repairs_.insert("the file " + options_.cni_file);
  return {};
}

/// The runtime attaches a pod once. Should its bridge go, nobody else would attach it again.
result<void> host_gateway::mend_bridge() {
  const auto& bridge = options_.bridge;
  result<void> first;
  running_mtu_ = 0;
  std::error_code none; // no folder: no pods
  for (const auto& file : std::filesystem::directory_iterator(options_.results, none)) {
    auto port = read_port(options_, content_of(file.path()));
    const auto mtu = port ? host::mtu_of(port->name) : 0;
    if (mtu == 0)
      continue;
    if (running_mtu_ == 0) {
      OR_RETURN(const bool restored, restore_bridge(bridge, *port));
      if (restored)
        repairs_.insert("the bridge " + bridge);
    }
    running_mtu_ = running_mtu_ == 0 ? mtu : std::min(running_mtu_, mtu);
    auto attached = host::attach(port->name, bridge);
    if (attached && *attached)
      repairs_.insert("the bridge " + bridge);
    if (!attached && host::link_exists(port->name)) // else its pod has just gone
      keep_first(first, attached.error());
  }
  return first;
}

result<void> host_gateway::yield_bridge() {
  OR_RETURN(auto addresses, host::addresses(options_.bridge, family_of(options_.cluster_cidr)));
  auto is_ours = std::filesystem::exists(options_.cni_file);
  return is_ours && !addresses.empty() ? host::delete_link(options_.bridge) : result<void>{};
}

result<void> host_gateway::apply(const podnet_plan& plan, bool links_changed) {
  const bool looks = links_changed || plan.whole;
  auto first = set_kernel();
  if (looks && !plan.yields)
    keep_first(first, mend_bridge());
  keep_first(first, plan.whole ? set_routes(plan.routes) : change_routes(plan));
  if (looks && plan.self)
    link_mtu_ = link_mtu(options_, *plan.self);
  keep_first(first, write_cni(plan));
  if (plan.yields)
    keep_first(first, yield_bridge());
  return first;
}

result<void> host_gateway::close() {
  result<void> first;
  std::error_code error;
  bool was_there = std::filesystem::remove(options_.cni_file, error);
  if (error)
    keep_first(first, system_failure("remove " + options_.cni_file, error.value()));
  if (was_there) // else a bridge of that name is somebody else's
    keep_first(first, host::delete_link(options_.bridge));
  keep_first(first, set_routes({}));
  OR_RETURN(auto routes, host::listed_routes());
  auto shared = std::ranges::any_of(routes, [&](const auto& r) { // Docker's, or libvirt's
    return std::filesystem::exists("/sys/class/net/" + r.device + "/bridge", error);
  });
  std::istringstream noted{shared ? "" : content_of(settings_file())};
  for (std::string setting, value; noted >> setting >> value;)
    if (host::read_sysctl(setting))
      keep_first(first, host::write_sysctl(setting, value));
  std::filesystem::remove(settings_file(), error);
  settings_.clear();
  cni_text_.clear();
  return first;
}

} // namespace troupe::netd

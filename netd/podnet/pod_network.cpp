#include "netd/podnet/pod_network.hpp"

#include "config/api/cluster_addresses.hpp"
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

void keep_first(result<void>& first, result<void> next) {
  if (first && !next)
    first = std::move(next);
}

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
    if (api::ipv4_range::parse(file.path().filename()))
      std::filesystem::remove(file, none);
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

result<void> host_gateway::set_kernel() {
  CHECK_RETURN(set("net/ipv4/ip_forward", "1"));
  // Loose: an answer may come by another interface than the kernel would take.
  CHECK_RETURN(set("net/ipv4/conf/all/rp_filter", "2"));
  // Packets between pods of one bridge pass the service rules too: the answer of a pod that was
  // reached by its cluster IP must be translated back. Where the kernel cannot, the proxy has such
  // packets come by this node's address (netd/proxy).
  return host::load_bridge_filter() ? set(host::bridged_setting, "1") : result<void>{};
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

void host_gateway::find_mtu(const node_network& self) {
  auto address = self.address;
  if (!options_.device.empty())
    if (auto own = host::addresses(options_.device); own && !own->empty())
      address = own->front().substr(0, own->front().find('/'));
  auto link = host::interface_with(address);
  mtu_ = link ? link->mtu : usual_mtu;
}

result<void> host_gateway::write_cni(const podnet_plan& plan) {
  const auto there = content_of(options_.cni_file);
  if (!plan.self || (plan.waits && there.empty()))
    return {};
  auto text = cni_config(options_, plan.self->pod_cidr, mtu_, !plan.yields);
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
  bool looked = false;
  std::error_code none; // no folder: no pods
  for (const auto& file : std::filesystem::directory_iterator(options_.results, none)) {
    auto port = read_port(options_, content_of(file.path()));
    if (!port || !host::link_exists(port->name))
      continue;
    if (!std::exchange(looked, true)) {
      OR_RETURN(auto addresses, host::addresses(bridge));
      if (addresses.empty() || !host::is_up(bridge)) {
        if (!host::link_exists(bridge))
          CHECK_RETURN(host::create_bridge(bridge, "", port->mac));
        CHECK_RETURN(host::add_address(bridge, addresses.empty() ? port->gateway : addresses[0]));
        CHECK_RETURN(host::set_up(bridge));
        repairs_.insert("the bridge " + bridge);
      }
    }
    auto attached = host::attach(port->name, bridge);
    if (attached && *attached)
      repairs_.insert("the bridge " + bridge);
    if (!attached && host::link_exists(port->name)) // else its pod has just gone
      keep_first(first, attached.error());
  }
  return first;
}

result<void> host_gateway::yield_bridge() {
  OR_RETURN(auto addresses, host::addresses(options_.bridge));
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
    find_mtu(*plan.self);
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

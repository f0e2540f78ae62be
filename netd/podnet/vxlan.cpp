#include "netd/podnet/vxlan.hpp"

#include "netd/host/link.hpp"
#include "netd/host/vxlan.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd {
namespace {

std::string vxlan_mac(const carried_node& n) { return mac_of(n.pod_cidrs.front(), 0x06); }

std::vector<host::neighbour> neighbours_of(const carried_node& n) {
  if (n.addresses.empty() || n.pod_cidrs.empty())
    return {};
  const auto mac = vxlan_mac(n);
  std::vector<host::neighbour> out{{true, n.addresses.front(), mac}};
  for (const auto& subnet : n.pod_cidrs)
    out.push_back({false, route_by_vxlan(subnet).via, mac});
  return out;
}

class vxlan_carrier final : public carrier {
public:
  vxlan_carrier(std::uint16_t port, std::uint32_t id) : port_(port), id_(id) {}

  result<void> apply(const carried_changes& changes) override {
    std::vector<host::neighbour> come;
    std::vector<host::neighbour> gone;
    if (changes.whole) {
      peers_.clear();
      wanted_.clear();
      table_.reset();
    }
    for (const auto& [name, now] : changes.nodes)
      note(name, now, come, gone);
    is_wanted_ |= changes.whole;
    const auto mtu =
      carried_mtu(changes.link_mtu, overhead_of(pod_mode::vxlan, changes.self.addresses),
                  has_ipv6(changes.self.pod_cidrs));
    if (changes.self != self_ || mtu != mtu_)
      table_.reset();
    self_ = changes.self;
    mtu_ = mtu;
    if (!is_wanted_)
      return {};
    auto done = changes.nodes.empty() || !table_ ? set_up() : change(come, gone);
    if (!done)
      table_.reset();
    return done;
  }

  checkup::findings look() override {
    using checkup::severity;
    checkup::findings out;
    if (auto done = is_wanted_ ? set_up() : result<void>{}; !done) {
      table_.reset();
      out.push_back({severity::degraded, "OverlayFailed", done.error().message,
                     "see `ip -d link show type vxlan` and `ss -uanp`; if another program has the "
                     "port, set another vxlanPort on all nodes"});
    }
    if (std::exchange(repaired_, false))
      out.push_back({severity::repaired, "NetworkRepaired",
                     "changed or removed: the device " + std::string{vxlan_device},
                     "it was restored"});
    return out;
  }

  result<void> remove() override {
    is_wanted_ = false;
    table_.reset();
    return remove_vxlan();
  }

private:
  void note(const std::string& name, const std::optional<carried_node>& now,
            std::vector<host::neighbour>& come, std::vector<host::neighbour>& gone) {
    const auto before = peers_.extract(name);
    if (now)
      for (const auto& one : peers_[name] = neighbours_of(*now))
        if (++wanted_[one] == 1)
          come.push_back(one);
    if (before)
      for (const auto& one : before.mapped())
        if (--wanted_[one] == 0) {
          wanted_.erase(one);
          gone.push_back(one);
        }
  }

  /// A remote that is replaced no longer matches its old entry, but a next hop does.
  result<void> change(const std::vector<host::neighbour>& come,
                      const std::vector<host::neighbour>& gone) {
    for (const auto& one : come)
      CHECK_RETURN(table_->put(one));
    for (const auto& one : gone) {
      const auto next = wanted_.lower_bound({false, one.address, {}});
      if (one.is_remote
            ? !wanted_.contains(one)
            : next == wanted_.end() || next->first.is_remote || next->first.address != one.address)
        CHECK_RETURN(table_->erase(one));
    }
    return {};
  }

  /// True: it had to change something.
  result<bool> shape_device() {
    const host::vxlan_link wanted{id_, port_, self_.addresses.front(), vxlan_mac(self_)};
    bool changed = host::read_vxlan(vxlan_device) != wanted;
    if (changed) {
      CHECK_RETURN(remove_vxlan());
      CHECK_RETURN(host::create_vxlan(vxlan_device, wanted));
      host::quiet_ipv6(vxlan_device);
    }
    if (host::mtu_of(vxlan_device) != mtu_) {
      CHECK_RETURN(host::set_mtu(vxlan_device, mtu_));
      changed = true;
    }
    if (!host::is_up(vxlan_device)) {
      if (auto up = host::set_up(vxlan_device); !up)
        return failure{.message = "listen for VXLAN at UDP port " + std::to_string(port_)
                                  + ", which another program may have: " + up.error().message};
      changed = true;
    }
    for (const auto& subnet : self_.pod_cidrs) {
      const auto gateway = gateway_of(subnet);
      OR_RETURN(const auto there, host::addresses(vxlan_device, family_of(subnet)));
      if (std::ranges::count(there, gateway) == 0) {
        CHECK_RETURN(host::add_address(vxlan_device, gateway));
        changed = true;
      }
      // After a downgrade it would count as a network of the machine. The bridge's is enough.
      if (family_of(subnet) == ip_family::v4)
        CHECK_RETURN(host::delete_local_route(gateway, vxlan_device));
    }
    return changed;
  }

  result<void> set_up() {
    if (self_.addresses.empty() || self_.pod_cidrs.empty())
      return failure{.message = "set up VXLAN: this node has no address or no pod subnet"};
    const bool stood = table_ != nullptr;
    OR_RETURN(const bool changed, shape_device());
    if (changed || !stood) {
      OR_RETURN(table_, host::neighbour_table::open(vxlan_device));
    } else if (!table_->take_changed()) {
      return {};
    }
    OR_RETURN(auto there, table_->list());
    std::vector<host::neighbour> come;
    for (const auto& [one, count] : wanted_)
      if (there.erase(one) == 0)
        come.push_back(one);
    repaired_ |= stood && (changed || !come.empty() || !there.empty());
    return change(come, {there.begin(), there.end()});
  }

  std::uint16_t port_;
  std::uint32_t id_;
  bool is_wanted_ = false;
  carried_node self_;
  std::uint32_t mtu_ = 0;
  std::map<std::string, std::vector<host::neighbour>> peers_; // by name
  std::map<host::neighbour, int> wanted_;                     // by how many of them
  std::unique_ptr<host::neighbour_table> table_; // null: what the kernel has is not known
  bool repaired_ = false;
};

} // namespace

host::route route_by_vxlan(const std::string& subnet) {
  auto hop = ip_range::parse(subnet).value_or(ip_range{});
  if (hop.family == ip_family::v4)
    return {subnet, hop.address(), vxlan_device, true};
  // Link-local: the kernel refuses a next hop that has a route by another interface.
  const auto digits = digest_of(subnet);
  hop.base = {0xfe, 0x80};
  hop.bits = width_of(hop.family);
  for (std::size_t i = 0; i < 8; ++i)
    hop.base.at(8 + i) = static_cast<std::uint8_t>(digits >> (8 * i));
  return {subnet, hop.text(), vxlan_device};
}

result<std::shared_ptr<carrier>> make_vxlan(std::uint16_t port, std::uint32_t id) {
  if (!host::kernel_has_vxlan())
    return failure{.reason = reason::invalid,
                   .message = "podNetwork vxlan: this kernel has no VXLAN; install its module "
                              "vxlan, or use podNetwork routes or udp"};
  return std::shared_ptr<carrier>{std::make_shared<vxlan_carrier>(port, id)};
}

result<void> remove_vxlan() { return host::delete_link(vxlan_device); }

} // namespace troupe::netd

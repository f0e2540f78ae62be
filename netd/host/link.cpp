#include "netd/host/link.hpp"

#include "netd/host/netlink.hpp"
#include "netd/host/sysctl.hpp"

#include <array>
#include <cstring>
#include <linux/if_bridge.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/msg.h>
#include <netlink/route/link/veth.h>
#include <tuple>

namespace troupe::host {
namespace {

result<void> change_flags(const std::string& name, bool up) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto index, index_of(socket.get(), name));
  if (index == 0)
    return failure{.reason = reason::not_found,
                   .message =
                     "set interface " + name + (up ? " up" : " down") + ": no such interface"};
  rtnl_link_ptr from{rtnl_link_alloc()};
  rtnl_link_ptr to{rtnl_link_alloc()};
  rtnl_link_set_ifindex(from.get(), index);
  if (up)
    rtnl_link_set_flags(to.get(), IFF_UP);
  else
    rtnl_link_unset_flags(to.get(), IFF_UP);
  if (int rc = rtnl_link_change(socket.get(), from.get(), to.get(), 0); rc < 0)
    return netlink_failure("set interface " + name + (up ? " up" : " down"), rc);
  return {};
}

/// A locally administered address that depends on the name alone (FNV-1a).
nl_addr_ptr hardware_address(std::string_view name) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (unsigned char c : name)
    hash = (hash ^ c) * 0x100000001b3ULL;
  std::array<std::uint8_t, 6> bytes{0x02};
  for (std::size_t i = 1; i < bytes.size(); ++i)
    bytes[i] = static_cast<std::uint8_t>(hash >> (8 * i));
  return nl_addr_ptr{nl_addr_build(AF_LLC, bytes.data(), bytes.size())};
}

} // namespace

result<void> create_bridge(const std::string& name, const std::string& cidr,
                           const std::string& hardware) {
  {
    OR_RETURN(auto socket, open_netlink());
    rtnl_link_ptr link{rtnl_link_alloc()};
    rtnl_link_set_type(link.get(), "bridge");
    rtnl_link_set_name(link.get(), name.c_str());
    if (!hardware.empty()) {
      nl_addr* parsed = nullptr;
      if (int rc = nl_addr_parse(hardware.c_str(), AF_LLC, &parsed); rc < 0)
        return netlink_failure("create bridge " + name + " with address " + hardware, rc);
      rtnl_link_set_addr(link.get(), nl_addr_ptr{parsed}.get());
    }
    if (int rc = rtnl_link_add(socket.get(), link.get(), NLM_F_CREATE | NLM_F_EXCL); rc < 0)
      return netlink_failure("create bridge " + name, rc);
  }
  quiet_ipv6(name);
  if (!cidr.empty())
    CHECK_RETURN(add_address(name, cidr));
  return set_up(name);
}

result<void> create_veth(const std::string& name, const std::string& bridge,
                         const std::string& peer, pid_t pid) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto bridge_index, index_of(socket.get(), bridge));
  if (bridge_index == 0)
    return failure{.reason = reason::not_found,
                   .message = "create veth " + name + ": no bridge " + bridge};
  rtnl_link_ptr link{rtnl_link_veth_alloc()};
  rtnl_link_ptr other{rtnl_link_veth_get_peer(link.get())};
  rtnl_link_set_name(link.get(), name.c_str());
  rtnl_link_set_master(link.get(), bridge_index);
  rtnl_link_set_flags(link.get(), IFF_UP);
  rtnl_link_set_name(other.get(), peer.c_str());
  rtnl_link_set_addr(other.get(), hardware_address(name).get());
  rtnl_link_set_ns_pid(other.get(), pid);
  if (int rc = rtnl_link_add(socket.get(), link.get(), NLM_F_CREATE | NLM_F_EXCL); rc < 0)
    return netlink_failure("create veth " + name, rc);
  return {};
}

result<bool> attach(const std::string& name, const std::string& bridge) {
  auto what = "attach " + name + " to bridge " + bridge;
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto bridge_index, index_of(socket.get(), bridge));
  if (bridge_index == 0)
    return failure{.reason = reason::not_found, .message = what + ": there is no such bridge"};
  rtnl_link* found = nullptr;
  if (int rc = rtnl_link_get_kernel(socket.get(), 0, name.c_str(), &found); rc < 0)
    return netlink_failure(what, rc);
  rtnl_link_ptr from{found};
  if (rtnl_link_get_master(found) == bridge_index)
    return false;
  auto index = rtnl_link_get_ifindex(found);
  rtnl_link_ptr to{rtnl_link_alloc()};
  rtnl_link_set_master(to.get(), bridge_index);
  if (int rc = rtnl_link_change(socket.get(), from.get(), to.get(), 0); rc < 0)
    return netlink_failure(what, rc);
  // libnl has no call for a port's own settings.
  std::unique_ptr<nl_msg, call<nlmsg_free>> message{nlmsg_alloc_simple(RTM_SETLINK, NLM_F_ACK)};
  ifinfomsg head{};
  head.ifi_family = AF_BRIDGE;
  head.ifi_index = index;
  nlmsg_append(message.get(), &head, sizeof(head), NLMSG_ALIGNTO);
  auto* port = nla_nest_start(message.get(), IFLA_PROTINFO | NLA_F_NESTED);
  nla_put_u8(message.get(), IFLA_BRPORT_MODE, 1);
  nla_nest_end(message.get(), port);
  int rc = nl_send_auto(socket.get(), message.get());
  if (rc >= 0)
    rc = nl_wait_for_ack(socket.get());
  if (rc < 0)
    return netlink_failure(what, rc);
  return true;
}

result<void> delete_link(const std::string& name) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto index, index_of(socket.get(), name));
  if (index == 0)
    return {};
  rtnl_link_ptr link{rtnl_link_alloc()};
  rtnl_link_set_ifindex(link.get(), index);
  int rc = rtnl_link_delete(socket.get(), link.get());
  if (rc < 0 && rc != -NLE_OBJ_NOTFOUND && rc != -NLE_NODEV)
    return netlink_failure("delete interface " + name, rc);
  return {};
}

result<void> set_up(const std::string& name) { return change_flags(name, true); }

result<void> set_down(const std::string& name) { return change_flags(name, false); }

result<void> add_address(const std::string& name, const std::string& cidr) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto index, index_of(socket.get(), name));
  if (index == 0)
    return failure{.reason = reason::not_found,
                   .message = "add address " + cidr + ": no interface " + name};
  OR_RETURN(auto local, parse_address(cidr));
  rtnl_addr_ptr address{rtnl_addr_alloc()};
  rtnl_addr_set_ifindex(address.get(), index);
  rtnl_addr_set_local(address.get(), local.get());
  if (family_of(cidr) == ip_family::v6) {
    rtnl_addr_set_flags(address.get(), IFA_F_NODAD);
    const auto disabled = "net/ipv6/conf/" + name + "/disable_ipv6"; // by the machine's default
    if (read_sysctl(disabled).value_or("0") != "0")
      CHECK_RETURN(write_sysctl(disabled, "0"));
  }
  int rc = rtnl_addr_add(socket.get(), address.get(), 0);
  if (rc < 0 && rc != -NLE_EXIST)
    return netlink_failure("add address " + cidr + " to " + name, rc);
  return {};
}

void quiet_ipv6(const std::string& name) {
  for (const char* setting : {"/accept_ra", "/accept_dad"}) // a kernel without IPv6 has neither
    std::ignore = write_sysctl("net/ipv6/conf/" + name + setting, "0");
}

result<void> set_mtu(const std::string& name, std::uint32_t bytes) {
  OR_RETURN(auto socket, open_netlink());
  rtnl_link_ptr from{rtnl_link_alloc()};
  rtnl_link_ptr to{rtnl_link_alloc()};
  rtnl_link_set_ifindex(from.get(), static_cast<int>(if_nametoindex(name.c_str())));
  rtnl_link_set_mtu(to.get(), bytes);
  if (int rc = rtnl_link_change(socket.get(), from.get(), to.get(), 0); rc < 0)
    return netlink_failure("set the MTU of " + name + " to " + std::to_string(bytes), rc);
  return {};
}

std::uint32_t mtu_of(const std::string& name) {
  auto socket = open_netlink();
  rtnl_link* found = nullptr;
  if (!socket || rtnl_link_get_kernel(socket->get(), 0, name.c_str(), &found) < 0)
    return 0;
  return rtnl_link_get_mtu(rtnl_link_ptr{found}.get());
}

bool link_exists(const std::string& name) { return if_nametoindex(name.c_str()) != 0; }

bool is_up(const std::string& name) {
  auto socket = open_netlink();
  rtnl_link* found = nullptr;
  if (!socket || rtnl_link_get_kernel(socket->get(), 0, name.c_str(), &found) < 0)
    return false;
  return (rtnl_link_get_flags(rtnl_link_ptr{found}.get()) & IFF_UP) != 0;
}

result<std::vector<std::string>> addresses(const std::string& name, ip_family of) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto index, index_of(socket.get(), name));
  nl_cache* raw = nullptr;
  if (int rc = rtnl_addr_alloc_cache(socket.get(), &raw); rc < 0)
    return netlink_failure("list addresses of " + name, rc);
  nl_cache_ptr cache{raw};
  std::vector<std::string> out;
  for (auto* item = nl_cache_get_first(raw); item; item = nl_cache_get_next(item)) {
    auto* address = reinterpret_cast<rtnl_addr*>(item);
    if (rtnl_addr_get_ifindex(address) == index
        && rtnl_addr_get_family(address) == address_family(of)
        && (of == ip_family::v4 || rtnl_addr_get_scope(address) != RT_SCOPE_LINK))
      out.push_back(text_of(rtnl_addr_get_local(address)));
  }
  return out;
}

result<interface> interface_with(const std::string& address) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto wanted, parse_address(address));
  nl_cache* raw = nullptr;
  if (int rc = rtnl_addr_alloc_cache(socket.get(), &raw); rc < 0)
    return netlink_failure("list addresses", rc);
  nl_cache_ptr cache{raw};
  for (auto* item = nl_cache_get_first(raw); item; item = nl_cache_get_next(item)) {
    auto* one = reinterpret_cast<rtnl_addr*>(item);
    auto* local = rtnl_addr_get_local(one);
    // Compared without the prefix lengths, which differ.
    if (!local || nl_addr_get_len(local) != nl_addr_get_len(wanted.get())
        || memcmp(nl_addr_get_binary_addr(local), nl_addr_get_binary_addr(wanted.get()),
                  nl_addr_get_len(local))
             != 0)
      continue;
    rtnl_link* found = nullptr;
    if (int rc = rtnl_link_get_kernel(socket.get(), rtnl_addr_get_ifindex(one), nullptr, &found);
        rc < 0)
      return netlink_failure("look up the interface with address " + address, rc);
    rtnl_link_ptr link{found};
    return interface { .name = rtnl_link_get_name(found), .mtu = rtnl_link_get_mtu(found) };
  }
  return failure{.reason = reason::not_found, .message = "no interface has address " + address};
}

} // namespace troupe::host

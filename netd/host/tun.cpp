#include "netd/host/tun.hpp"

#include "netd/host/range_address.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace troupe::host {
namespace {

constexpr std::uint32_t tun_metric = 4096; // above what the kernel and DHCP clients give

result<bool> set_tun_link(nl_sock* socket, rtnl_link* link, std::uint32_t mtu) {
  if (rtnl_link_get_mtu(link) == mtu && (rtnl_link_get_flags(link) & IFF_UP) != 0)
    return false;
  const rtnl_link_ptr from{rtnl_link_alloc()};
  const rtnl_link_ptr to{rtnl_link_alloc()};
  rtnl_link_set_ifindex(from.get(), rtnl_link_get_ifindex(link));
  rtnl_link_set_mtu(to.get(), mtu);
  rtnl_link_set_flags(to.get(), IFF_UP);
  if (int rc = rtnl_link_change(socket, from.get(), to.get(), 0); rc < 0)
    return netlink_failure(
      std::string{"set "} + rtnl_link_get_name(link) + " up with MTU " + std::to_string(mtu), rc);
  return true;
}

result<bool> set_tun_addresses(nl_sock* socket, rtnl_link* link, std::vector<ip_range> missing) {
  const std::string name = rtnl_link_get_name(link);
  nl_cache* raw = nullptr;
  if (int rc = rtnl_addr_alloc_cache(socket, &raw); rc < 0)
    return netlink_failure("list the addresses of " + name, rc);
  const nl_cache_ptr cache{raw};
  bool changed = false;
  for (auto* item = nl_cache_get_first(raw); item != nullptr; item = nl_cache_get_next(item)) {
    auto* one = reinterpret_cast<rtnl_addr*>(item);
    if (rtnl_addr_get_ifindex(one) != rtnl_link_get_ifindex(link)
        || rtnl_addr_get_scope(one) == RT_SCOPE_LINK
        || std::erase(missing, range_of_address(rtnl_addr_get_local(one))) != 0)
      continue;
    if (int rc = rtnl_addr_delete(socket, one, 0); rc < 0)
      return netlink_failure("delete an address of " + name, rc);
    changed = true;
  }
  for (const auto& address : missing) {
    const rtnl_addr_ptr one{rtnl_addr_alloc()};
    rtnl_addr_set_ifindex(one.get(), rtnl_link_get_ifindex(link));
    rtnl_addr_set_local(one.get(), address_of_range(address).get());
    rtnl_addr_set_flags(one.get(), IFA_F_NOPREFIXROUTE);
    if (int rc = rtnl_addr_add(socket, one.get(), 0); rc < 0)
      return netlink_failure("add the address " + address.text() + " to " + name, rc);
  }
  return changed || !missing.empty();
}

result<bool> add_tun_route(nl_sock* socket, rtnl_link* link, const ip_range& to) {
  const rtnl_route_ptr route{rtnl_route_alloc()};
  rtnl_route_set_dst(route.get(), address_of_range(to).get());
  rtnl_route_set_table(route.get(), RT_TABLE_MAIN);
  rtnl_route_set_protocol(route.get(), tun_route_protocol);
  rtnl_route_set_priority(route.get(), tun_metric);
  rtnl_route_set_scope(route.get(), RT_SCOPE_LINK);
  auto* hop = rtnl_route_nh_alloc(); // owned by the route
  rtnl_route_nh_set_ifindex(hop, rtnl_link_get_ifindex(link));
  rtnl_route_add_nexthop(route.get(), hop);
  const int rc = rtnl_route_add(socket, route.get(), NLM_F_EXCL);
  if (rc < 0 && rc != -NLE_EXIST)
    return netlink_failure("route " + to.cidr() + " into " + rtnl_link_get_name(link), rc);
  return rc >= 0;
}

} // namespace

result<int> attach_tun(const std::string& name) {
  const int fd = open(tun_file, O_RDWR | O_NONBLOCK | O_CLOEXEC);
  ifreq wanted{};
  name.copy(wanted.ifr_name, IFNAMSIZ - 1);
  wanted.ifr_flags = IFF_TUN | IFF_NO_PI;
  if (fd >= 0 && ioctl(fd, TUNSETIFF, &wanted) == 0 && ioctl(fd, TUNSETPERSIST, 1) == 0)
    return fd;
  const int why = errno;
  close(fd);
  return system_failure("open the TUN device " + name, why);
}

result<bool> shape_tun(const std::string& name, const tun_shape& wanted) {
  OR_RETURN(auto socket, open_netlink());
  rtnl_link* found = nullptr;
  if (int rc = rtnl_link_get_kernel(socket.get(), 0, name.c_str(), &found); rc < 0)
    return netlink_failure("look up interface " + name, rc);
  const rtnl_link_ptr link{found};
  OR_RETURN(const bool raised, set_tun_link(socket.get(), found, wanted.mtu));
  OR_RETURN(bool changed, set_tun_addresses(socket.get(), found, wanted.addresses));
  for (const auto& range : wanted.routed) {
    OR_RETURN(const bool added, add_tun_route(socket.get(), found, range));
    changed |= added;
  }
  return raised || changed;
}

} // namespace troupe::host

#include "netd/host/assigned.hpp"

#include "netd/host/netlink.hpp"

#include <arpa/inet.h>
#include <array>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/ioctl.h>

namespace troupe::host {
namespace {

result<void> change_assigned(const assigned& what, bool add) {
  auto cidr = what.address + "/" + std::to_string(what.prefix);
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto local, parse_address(cidr));
  rtnl_addr_ptr address{rtnl_addr_alloc()};
  rtnl_addr_set_ifindex(address.get(), static_cast<int>(if_nametoindex(what.interface.c_str())));
  rtnl_addr_set_local(address.get(), local.get());
  rtnl_addr_set_valid_lifetime(address.get(), what.lifetime);
  rtnl_addr_set_preferred_lifetime(address.get(), what.lifetime);
  int rc = add ? rtnl_addr_add(socket.get(), address.get(), NLM_F_REPLACE)
               : rtnl_addr_delete(socket.get(), address.get(), 0);
  if (rc >= 0 || (!add && (rc == -NLE_NOADDR || rc == -NLE_NODEV)))
    return {};
  auto why = netlink_failure(
    add ? "add " + cidr + " to " + what.interface : "remove " + cidr + " from " + what.interface,
    rc);
  if (rc == -NLE_PERM || rc == -NLE_NOACCESS)
    why.reason = reason::forbidden;
  return why;
}

} // namespace

result<std::vector<assigned>> assigned_addresses() {
  OR_RETURN(auto socket, open_netlink());
  nl_cache* raw = nullptr;
  if (int rc = rtnl_addr_alloc_cache(socket.get(), &raw); rc < 0)
    return netlink_failure("list addresses", rc);
  nl_cache_ptr cache{raw};
  std::vector<assigned> out;
  for (auto* item = nl_cache_get_first(raw); item; item = nl_cache_get_next(item)) {
    auto* one = reinterpret_cast<rtnl_addr*>(item);
    auto* local = rtnl_addr_get_local(one);
    auto family = rtnl_addr_get_family(one);
    std::array<char, INET6_ADDRSTRLEN> text{};
    ifreq link{};
    link.ifr_ifindex = rtnl_addr_get_ifindex(one);
    auto fd = nl_socket_get_fd(socket.get());
    if (!local || rtnl_addr_get_scope(one) != RT_SCOPE_UNIVERSE
        || !inet_ntop(family, nl_addr_get_binary_addr(local), text.data(), text.size())
        || ioctl(fd, SIOCGIFNAME, &link) != 0 || ioctl(fd, SIOCGIFFLAGS, &link) != 0)
      continue;
    auto flags = rtnl_addr_get_flags(one);
    constexpr unsigned passing = IFA_F_TENTATIVE | IFA_F_DEPRECATED | IFA_F_TEMPORARY;
    out.push_back({.address = text.data(),
                   .prefix = rtnl_addr_get_prefixlen(one),
                   .interface = link.ifr_name,
                   .lifetime = rtnl_addr_get_valid_lifetime(one),
                   .running = (link.ifr_flags & IFF_RUNNING) != 0,
                   .secondary = family == AF_INET && (flags & IFA_F_SECONDARY) != 0,
                   .passing = family == AF_INET6 && (flags & passing) != 0});
  }
  return out;
}

result<void> assign(const assigned& what) { return change_assigned(what, true); }
result<void> unassign(const assigned& what) { return change_assigned(what, false); }

bool in_subnet(const std::string& address, const assigned& of) {
  auto family = address.find(':') == std::string::npos ? AF_INET : AF_INET6;
  std::array<unsigned char, 16> a{};
  std::array<unsigned char, 16> b{};
  if (inet_pton(family, address.c_str(), a.data()) != 1
      || inet_pton(family, of.address.c_str(), b.data()) != 1)
    return false;
  for (std::size_t bit = 0; bit < 8 * a.size() && static_cast<int>(bit) < of.prefix; ++bit)
    if (((a[bit / 8] ^ b[bit / 8]) & (0x80U >> (bit % 8))) != 0)
      return false;
  return true;
}

} // namespace troupe::host

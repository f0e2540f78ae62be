#include "netd/host/route.hpp"

#include "netd/host/netlink.hpp"

#include <array>
#include <linux/rtnetlink.h>
#include <map>
#include <net/if.h>

namespace troupe::host {
namespace {

result<nl_addr_ptr> destination_of(const std::string& text) {
  return parse_address(text == "default" ? "0.0.0.0/0" : text);
}

result<rtnl_route_ptr> make(const std::string& destination) {
  OR_RETURN(auto to, destination_of(destination));
  rtnl_route_ptr out{rtnl_route_alloc()};
  rtnl_route_set_family(out.get(), address_family(family_of(destination)));
  rtnl_route_set_table(out.get(), RT_TABLE_MAIN);
  rtnl_route_set_protocol(out.get(), route_protocol); // also on deletion: others' routes do not match
  if (int rc = rtnl_route_set_dst(out.get(), to.get()); rc < 0)
    return netlink_failure("make a route to " + destination, rc);
  return out;
}

result<void> list_routes(ip_family of, std::vector<listed_route>& out) {
  OR_RETURN(auto socket, open_netlink());
  nl_cache* raw = nullptr;
  if (int rc = rtnl_route_alloc_cache(socket.get(), address_family(of), 0, &raw); rc < 0)
    return netlink_failure("list routes", rc);
  nl_cache_ptr cache{raw};
  std::map<int, std::string> devices;
  for (auto* item = nl_cache_get_first(raw); item; item = nl_cache_get_next(item)) {
    auto* found = reinterpret_cast<rtnl_route*>(item);
    auto type = rtnl_route_get_type(found);
    if (rtnl_route_get_family(found) != address_family(of)
        || (type != RTN_UNICAST && type != RTN_LOCAL)
        || (rtnl_route_get_flags(found) & RTM_F_CLONED) != 0
        || rtnl_route_get_table(found) == learned_table
        || (type == RTN_LOCAL && rtnl_route_get_protocol(found) == route_protocol)) // delivery.hpp
      continue;
    auto* to = rtnl_route_get_dst(found);
    auto destination = nl_addr_get_prefixlen(to) != 0 ? text_of(to)
                       : of == ip_family::v4          ? "0.0.0.0/0"
                                                      : "::/0";
    if (destination.starts_with("fe80:") || destination.starts_with("ff00:"))
      continue;
    auto& r = out.emplace_back();
    r.destination = std::move(destination);
    r.own = rtnl_route_get_protocol(found) == route_protocol;
    r.main = rtnl_route_get_table(found) == RT_TABLE_MAIN;
    r.local = type == RTN_LOCAL;
    if (auto* hop = rtnl_route_nexthop_n(found, 0)) {
      if (auto* gateway = rtnl_route_nh_get_gateway(hop))
        r.via = text_of(gateway);
      auto [device, is_new] = devices.try_emplace(rtnl_route_nh_get_ifindex(hop));
      std::array<char, IF_NAMESIZE> name{};
      if (is_new && if_indextoname(static_cast<unsigned>(device->first), name.data()))
        device->second = name.data();
      r.device = device->second;
    }
  }
  return {};
}

} // namespace

result<void> replace_route(const route& r) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto made, make(r.destination));
  rtnl_route_set_scope(made.get(), r.via.empty() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE);
  auto* hop = rtnl_route_nh_alloc(); // owned by the route once added
  if (!r.via.empty()) {
    auto gateway = parse_address(r.via);
    if (!gateway) {
      rtnl_route_nh_free(hop);
      return std::move(gateway).error();
    }
    rtnl_route_nh_set_gateway(hop, gateway->get());
  }
  if (!r.device.empty())
    rtnl_route_nh_set_ifindex(hop, static_cast<int>(if_nametoindex(r.device.c_str())));
  if (r.on_link)
    rtnl_route_set_flags(made.get(), RTNH_F_ONLINK);
  rtnl_route_add_nexthop(made.get(), hop);
  if (int rc = rtnl_route_add(socket.get(), made.get(), NLM_F_CREATE | NLM_F_REPLACE); rc < 0)
    return netlink_failure("set the route to " + r.destination, rc);
  return {};
}

result<void> delete_route(const std::string& destination) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto made, make(destination));
  rtnl_route_set_scope(made.get(), RT_SCOPE_NOWHERE); // any
  int rc = rtnl_route_delete(socket.get(), made.get(), 0);
  if (rc < 0 && rc != -NLE_OBJ_NOTFOUND)
    return netlink_failure("delete the route to " + destination, rc);
  return {};
}

result<void> delete_local_route(const std::string& address, const std::string& device) {
  const auto index = static_cast<int>(if_nametoindex(device.c_str()));
  if (index == 0) // it would stand for any device
    return {};
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto made, make(address));
  rtnl_route_set_table(made.get(), RT_TABLE_LOCAL);
  rtnl_route_set_protocol(made.get(), RTPROT_KERNEL);
  rtnl_route_set_type(made.get(), RTN_LOCAL);
  rtnl_route_set_scope(made.get(), RT_SCOPE_HOST);
  auto* hop = rtnl_route_nh_alloc();
  rtnl_route_nh_set_ifindex(hop, index);
  rtnl_route_add_nexthop(made.get(), hop);
  int rc = rtnl_route_delete(socket.get(), made.get(), 0);
  if (rc < 0 && rc != -NLE_OBJ_NOTFOUND)
    return netlink_failure("delete the local route of " + device, rc);
  return {};
}

result<std::vector<listed_route>> listed_routes(bool with_ipv6) {
  std::vector<listed_route> out;
  CHECK_RETURN(list_routes(ip_family::v4, out));
  if (with_ipv6)
    CHECK_RETURN(list_routes(ip_family::v6, out));
  return out;
}

result<std::vector<route>> own_routes() {
  OR_RETURN(auto all, listed_routes(true));
  std::vector<route> out;
  for (const auto& r : all)
    if (r.own && r.main)
      out.push_back({r.destination, r.via, r.device});
  return out;
}

} // namespace troupe::host

#include "netd/host/table.hpp"

#include "netd/host/range_address.hpp"

#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <netlink/route/rule.h>
#include <vector>

namespace troupe::host {
namespace {

using rtnl_rule_ptr = std::unique_ptr<rtnl_rule, call<rtnl_rule_put>>;

rtnl_rule_ptr rule_to(int family, std::uint32_t table) {
  rtnl_rule_ptr out{rtnl_rule_alloc()};
  rtnl_rule_set_family(out.get(), family);
  rtnl_rule_set_table(out.get(), table);
  rtnl_rule_set_prio(out.get(), table);
  rtnl_rule_set_action(out.get(), FR_ACT_TO_TBL);
  return out;
}

result<std::vector<rtnl_route_ptr>> routes_in(nl_sock* socket, std::uint32_t table) {
  nl_cache* raw = nullptr;
  if (int rc = rtnl_route_alloc_cache(socket, AF_UNSPEC, 0, &raw); rc < 0)
    return netlink_failure("list the routes of table " + std::to_string(table), rc);
  const nl_cache_ptr cache{raw};
  std::vector<rtnl_route_ptr> out;
  for (auto* item = nl_cache_get_first(raw); item != nullptr; item = nl_cache_get_next(item)) {
    auto* route = reinterpret_cast<rtnl_route*>(item);
    const auto family = rtnl_route_get_family(route);
    if (rtnl_route_get_table(route) == table && (family == AF_INET || family == AF_INET6)) {
      nl_object_get(item);
      out.emplace_back(route);
    }
  }
  return out;
}

} // namespace

result<bool> add_table_rule(const ip_range& to, std::uint32_t table) {
  OR_RETURN(auto socket, open_netlink());
  const auto destination = address_of_range(to);
  const auto rule = rule_to(nl_addr_get_family(destination.get()), table);
  rtnl_rule_set_dst(rule.get(), destination.get());
  rtnl_rule_set_protocol(rule.get(), RTPROT_KERNEL); // systemd-networkd deletes all other rules
  const int rc = rtnl_rule_add(socket.get(), rule.get(), NLM_F_EXCL);
  if (rc < 0 && rc != -NLE_EXIST)
    return netlink_failure("add the routing rule for " + to.cidr(), rc);
  return rc >= 0;
}

result<std::set<std::string>> table_destinations(std::uint32_t table) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto routes, routes_in(socket.get(), table));
  std::set<std::string> out;
  for (const auto& route : routes)
    out.insert(range_of_address(rtnl_route_get_dst(route.get())).cidr());
  return out;
}

result<void> remove_table(std::uint32_t table) {
  OR_RETURN(auto socket, open_netlink());
  for (const int family : {AF_INET, AF_INET6}) {
    int rc = 0;
    while (rc >= 0)
      rc = rtnl_rule_delete(socket.get(), rule_to(family, table).get(), 0);
    // Who may not delete a rule has not made one either.
    if (rc != -NLE_OBJ_NOTFOUND && rc != -NLE_AF_NOSUPPORT && rc != -NLE_OPNOTSUPP
        && rc != -NLE_PERM)
      return netlink_failure("delete the rules for table " + std::to_string(table), rc);
  }
  OR_RETURN(auto routes, routes_in(socket.get(), table));
  for (const auto& route : routes)
    if (int rc = rtnl_route_delete(socket.get(), route.get(), 0); rc < 0 && rc != -NLE_OBJ_NOTFOUND)
      return netlink_failure("delete a route of table " + std::to_string(table), rc);
  return {};
}

} // namespace troupe::host

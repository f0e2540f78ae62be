#include "netd/host/delivery.hpp"

#include "netd/host/plain_netlink.hpp"
#include "netd/host/route.hpp"

#include <algorithm>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

namespace troupe::host {
namespace {

constexpr std::uint32_t marked_table = 0x5484;
constexpr std::uint32_t marked_priority = 84; // before the rules of VPNs, which look at some bits
constexpr std::uint32_t loopback_index = 1;

std::uint8_t kernel_family(ip_family f) { return f == ip_family::v4 ? AF_INET : AF_INET6; }

struct routing_entry {
  std::uint16_t adds; // the message's type; the next one deletes
  std::string payload;
};

routing_entry local_route(const ip_range& to, std::uint32_t table) {
  rtmsg head{};
  head.rtm_family = kernel_family(to.family);
  head.rtm_dst_len = static_cast<std::uint8_t>(to.bits);
  head.rtm_protocol = route_protocol;
  head.rtm_scope = RT_SCOPE_HOST;
  head.rtm_type = RTN_LOCAL;
  return {RTM_NEWROUTE,
          bytes_of(head) + attribute(RTA_DST, bytes_of(to.base).substr(0, width_of(to.family) / 8))
            + attribute(RTA_TABLE, bytes_of(table)) + attribute(RTA_OIF, bytes_of(loopback_index))};
}

std::vector<routing_entry> entries_for(const marked_packets& these) {
  fib_rule_hdr head{};
  head.family = kernel_family(these.family);
  head.action = FR_ACT_TO_TBL;
  const auto rule = [&](std::uint32_t priority, std::uint32_t table) {
    return bytes_of(head) + attribute(FRA_PRIORITY, bytes_of(priority))
           + attribute(FRA_FWMARK, bytes_of(these.mark))
           + attribute(FRA_FWMASK, bytes_of(these.mask)) + attribute(FRA_TABLE, bytes_of(table));
  };
  return {local_route({.family = these.family, .base = {}, .bits = 0}, marked_table),
          // With src_valid_mark the check of a packet's source has its mark, and comes from lo.
          {RTM_NEWRULE,
           rule(marked_priority - 1, RT_TABLE_MAIN) + attribute(FRA_IIFNAME, bytes_of("lo"))},
          {RTM_NEWRULE, rule(marked_priority, marked_table)}};
}

result<bool> add_entries(const std::vector<routing_entry>& all, const std::string& what) {
  plain_netlink kernel{NETLINK_ROUTE};
  bool added = false;
  for (const auto& one : all) {
    const int error = kernel.ask(one.adds, NLM_F_CREATE | NLM_F_EXCL, one.payload);
    if (error != 0 && error != EEXIST)
      return system_failure("add " + what, error);
    added = added || error == 0;
  }
  return added;
}

result<void> delete_entries(const std::vector<routing_entry>& all, const std::string& what) {
  plain_netlink kernel{NETLINK_ROUTE};
  for (const auto& one : all)
    if (const int error = kernel.ask(one.adds + 1, 0, one.payload);
        error != 0 && error != ESRCH && error != ENOENT && error != EAFNOSUPPORT
        && error != EOPNOTSUPP) // the last two: a kernel without that family
      return system_failure("delete " + what, error);
  return {};
}

/// Of Troupe's routes in that table.
result<std::vector<ip_range>> ranges_in(std::uint32_t table, ip_family of) {
  std::vector<ip_range> out;
  rtmsg wanted{};
  wanted.rtm_family = kernel_family(of);
  const int error = plain_netlink{NETLINK_ROUTE}.ask(
    RTM_GETROUTE, NLM_F_DUMP, bytes_of(wanted), [&](std::string_view route) {
      const auto head = value_of<rtmsg>(route);
      const auto all = route.substr(sizeof head);
      if (head.rtm_family == wanted.rtm_family && head.rtm_protocol == route_protocol
          && value_of<std::uint32_t>(attribute_in(all, RTA_TABLE)) == table)
        out.push_back(
          {of, value_of<decltype(ip_range::base)>(attribute_in(all, RTA_DST)), head.rtm_dst_len});
    });
  if (error != 0)
    return system_failure("list the routes", error);
  return out;
}

} // namespace

result<bool> claim_range(const ip_range& range) {
  return add_entries({local_route(range, RT_TABLE_LOCAL)}, "the local route " + range.cidr());
}

bool claims_ranges(ip_family of) {
  const auto all = ranges_in(RT_TABLE_LOCAL, of);
  return all && !all->empty();
}

result<std::vector<ip_range>> release_ranges(ip_family of) {
  OR_RETURN(auto all, ranges_in(RT_TABLE_LOCAL, of));
  for (const auto& one : all)
    CHECK_RETURN(
      delete_entries({local_route(one, RT_TABLE_LOCAL)}, "the local route " + one.cidr()));
  return all;
}

bool takes_in(const marked_packets& these) {
  const auto all = ranges_in(marked_table, these.family);
  return all && !all->empty();
}

result<bool> take_in(const marked_packets& these) {
  return add_entries(entries_for(these), "the routing rules for marked packets");
}

result<void> let_pass(const marked_packets& these) {
  auto all = entries_for(these);
  std::ranges::reverse(all); // the table last: `takes_in` looks at it
  return delete_entries(all, "the routing rules for marked packets");
}

} // namespace troupe::host

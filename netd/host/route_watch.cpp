#include "netd/host/route_watch.hpp"

#include "netd/host/netlink.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <sys/socket.h>
#include <utility>

namespace troupe::host {
namespace {

/// Of a notification about a route; empty unless the route is one of Troupe's.
std::string own_destination(nlmsghdr* message) {
  const auto* about = static_cast<const rtmsg*>(nlmsg_data(message));
  auto* to = nlmsg_find_attr(message, sizeof(rtmsg), RTA_DST);
  if (about->rtm_protocol != route_protocol || about->rtm_table != RT_TABLE_MAIN || to == nullptr)
    return {};
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(about->rtm_family, nla_data(to), text.data(), text.size());
  return text.data() + ('/' + std::to_string(about->rtm_dst_len));
}

/// Of a notification about a route: `listed_routes` leaves it out. Every pod's interface has such.
bool is_unlisted(nlmsghdr* message) {
  const auto* about = static_cast<const rtmsg*>(nlmsg_data(message));
  auto* table = nlmsg_find_attr(message, sizeof(rtmsg), RTA_TABLE);
  auto* to = nlmsg_find_attr(message, sizeof(rtmsg), RTA_DST);
  if (table != nullptr && nla_get_u32(table) == learned_table)
    return true;
  return about->rtm_family == AF_INET6 && to != nullptr
         && *static_cast<const std::uint8_t*>(nla_data(to)) >= 0xfe;
}

} // namespace

struct route_watch::connection {
  nl_socket socket;
  alignas(nlmsghdr) std::array<char, 32768> buffer{};
};

route_watch::route_watch(bool with_ipv6) : with_ipv6_(with_ipv6) {}
route_watch::~route_watch() = default;

result<std::vector<listed_route>> route_watch::list() {
  if (!connection_) {
    OR_RETURN(auto socket, open_netlink());
    if (nl_socket_add_memberships(socket.get(), RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV4_IFADDR,
                                  RTNLGRP_LINK, with_ipv6_ ? RTNLGRP_IPV6_ROUTE : RTNLGRP_NONE, 0)
        == 0) {
      connection_ = std::make_unique<connection>();
      connection_->socket = std::move(socket);
    }
  }
  pass_over({}, {});
  routes_ = true;
  OR_RETURN(auto all, listed_routes(with_ipv6_));
  std::set<std::string> devices;
  for (const auto& r : all)
    if (!r.device.empty())
      devices.insert(r.device);
  routed_.clear();
  for (const auto& name : devices)
    routed_.insert(static_cast<int>(if_nametoindex(name.c_str())));
  routes_ = routed_.contains(0); // one has just gone
  return all;
}

bool route_watch::routes_changed() {
  pass_over({}, {});
  return routes_;
}

bool route_watch::take_links_changed() {
  pass_over({}, {});
  return std::exchange(links_, false);
}

void route_watch::pass_over(const std::vector<route>& set, const std::vector<std::string>& deleted,
                            bool whole) {
  if (!connection_)
    return doubt();
  std::set<std::string_view> kept;
  for (const auto& r : set)
    kept.insert(r.destination);
  auto is_meant = [&](const std::string& gone) {
    return whole ? !gone.empty() && !kept.contains(gone) : std::ranges::count(deleted, gone) != 0;
  };
  auto note = [&](nlmsghdr* message) {
    const auto type = message->nlmsg_type;
    if ((type == RTM_NEWROUTE || type == RTM_DELROUTE) && is_unlisted(message))
      return;
    if (type == RTM_NEWROUTE)
      routes_ |= !kept.contains(own_destination(message));
    else if (type == RTM_DELROUTE)
      routes_ |= !is_meant(own_destination(message));
    else
      links_ = true;
    // An interface that goes down loses its routes without a word about them.
    if (type == RTM_NEWLINK || type == RTM_DELLINK)
      routes_ |= routed_.contains(static_cast<const ifinfomsg*>(nlmsg_data(message))->ifi_index);
  };
  auto& buffer = connection_->buffer;
  for (;;) {
    const auto size = recv(nl_socket_get_fd(connection_->socket.get()), buffer.data(),
                           buffer.size(), MSG_DONTWAIT | MSG_TRUNC);
    if (size < 0 && errno == EAGAIN)
      return;
    if (size <= 0 || std::cmp_greater(size, buffer.size())) { // such as an overflow
      connection_.reset();
      return doubt();
    }
    auto left = static_cast<int>(size);
    for (auto* message = reinterpret_cast<nlmsghdr*>(buffer.data()); nlmsg_ok(message, left) != 0;
         message = nlmsg_next(message, &left))
      note(message);
  }
}

} // namespace troupe::host

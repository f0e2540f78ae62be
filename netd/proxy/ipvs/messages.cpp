#include "netd/proxy/ipvs/messages.hpp"

#include "netd/host/plain_netlink.hpp"

#include <arpa/inet.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>

namespace troupe::netd::ipvs {
namespace {

using host::attribute;
using host::attribute_in;
using host::bytes_of;
using host::value_of;

std::string number_attribute(std::uint16_t type, std::uint32_t value) {
  return attribute(type, bytes_of(value));
}

std::uint32_t number_in(std::string_view attributes, std::uint16_t type) {
  return value_of<std::uint32_t>(attribute_in(attributes, type));
}

std::string_view part_of(std::string_view answer, std::uint16_t type) {
  return attribute_in(answer.substr(std::min(sizeof(genlmsghdr), answer.size())), type);
}

std::uint16_t af_of(ip_family f) { return f == ip_family::v4 ? AF_INET : AF_INET6; }

std::string server_name(std::uint32_t mark, ip_family family) {
  return attribute(IPVS_SVC_ATTR_AF, bytes_of(af_of(family)))
         + number_attribute(IPVS_SVC_ATTR_FWMARK, mark);
}

/// The kernel wants all four. For IPv6 the netmask is a prefix length, in host order.
std::string server_settings(ip_family family, const std::string& scheduler) {
  return attribute(IPVS_SVC_ATTR_SCHED_NAME, scheduler + '\0')
         + attribute(IPVS_SVC_ATTR_FLAGS,
                     bytes_of(ip_vs_flags{.flags = flags_for(scheduler), .mask = UINT32_MAX}))
         + number_attribute(IPVS_SVC_ATTR_TIMEOUT, 0)
         + number_attribute(IPVS_SVC_ATTR_NETMASK, family == ip_family::v4 ? UINT32_MAX : 128);
}

std::string real_name(const endpoint& real) {
  const auto address = ip_range::parse_address(real.ip).value_or(ip_range{});
  return attribute(IPVS_DEST_ATTR_ADDR, bytes_of(address.base)) // 16 bytes in both families
         + attribute(IPVS_DEST_ATTR_PORT, bytes_of<std::uint16_t>(htons(real.port)))
         + attribute(IPVS_DEST_ATTR_ADDR_FAMILY, bytes_of(af_of(address.family)));
}

std::string real_settings(std::uint32_t weight) {
  return number_attribute(IPVS_DEST_ATTR_FWD_METHOD, IP_VS_CONN_F_MASQ)
         + number_attribute(IPVS_DEST_ATTR_WEIGHT, weight)
         + number_attribute(IPVS_DEST_ATTR_U_THRESH, 0)
         + number_attribute(IPVS_DEST_ATTR_L_THRESH, 0);
}

} // namespace

std::string command(std::uint8_t number, const std::string& attributes) {
  return bytes_of(genlmsghdr{.cmd = number, .version = IPVS_GENL_VERSION, .reserved = 0})
         + attributes;
}

std::string message_for(const step& s, ip_family family, const std::string& scheduler) {
  const auto server = [&](const std::string& more = {}) {
    return host::nested(IPVS_CMD_ATTR_SERVICE, server_name(s.mark, family) + more);
  };
  const auto real = [&](const std::string& more = {}) {
    return server() + host::nested(IPVS_CMD_ATTR_DEST, real_name(s.real) + more);
  };
  switch (s.does) {
  case step::add_server:
    return command(IPVS_CMD_NEW_SERVICE, server(server_settings(family, scheduler)));
  case step::set_server:
    return command(IPVS_CMD_SET_SERVICE, server(server_settings(family, scheduler)));
  case step::delete_server: return command(IPVS_CMD_DEL_SERVICE, server());
  case step::add_real: return command(IPVS_CMD_NEW_DEST, real(real_settings(s.weight)));
  case step::set_real: return command(IPVS_CMD_SET_DEST, real(real_settings(s.weight)));
  case step::delete_real: break;
  }
  return command(IPVS_CMD_DEL_DEST, real());
}

std::string reals_question(std::uint32_t mark, ip_family family) {
  return command(IPVS_CMD_GET_DEST, host::nested(IPVS_CMD_ATTR_SERVICE, server_name(mark, family)));
}

listed_server read_server(std::string_view answer) {
  const auto all = part_of(answer, IPVS_CMD_ATTR_SERVICE);
  const auto scheduler = attribute_in(all, IPVS_SVC_ATTR_SCHED_NAME);
  const auto flags = value_of<ip_vs_flags>(attribute_in(all, IPVS_SVC_ATTR_FLAGS)).flags;
  const bool v6 = value_of<std::uint16_t>(attribute_in(all, IPVS_SVC_ATTR_AF)) == AF_INET6;
  return {.family = v6 ? ip_family::v6 : ip_family::v4,
          .mark = number_in(all, IPVS_SVC_ATTR_FWMARK),
          .is = {.scheduler = std::string{scheduler.substr(0, scheduler.find('\0'))},
                 .flags = flags & ~std::uint32_t{IP_VS_SVC_F_HASHED}}};
}

real_server read_real(std::string_view answer, ip_family family) {
  const auto all = part_of(answer, IPVS_CMD_ATTR_DEST);
  if (const auto af = attribute_in(all, IPVS_DEST_ATTR_ADDR_FAMILY); !af.empty())
    family = value_of<std::uint16_t>(af) == AF_INET6 ? ip_family::v6 : ip_family::v4;
  const auto bytes = attribute_in(all, IPVS_DEST_ATTR_ADDR).substr(0, width_of(family) / 8);
  const ip_range address{family, value_of<decltype(ip_range::base)>(bytes), width_of(family)};
  return {
    .at = {address.text(), ntohs(value_of<std::uint16_t>(attribute_in(all, IPVS_DEST_ATTR_PORT)))},
    .weight = number_in(all, IPVS_DEST_ATTR_WEIGHT),
    .connections =
      number_in(all, IPVS_DEST_ATTR_ACTIVE_CONNS) + number_in(all, IPVS_DEST_ATTR_INACT_CONNS),
    .plain = number_in(all, IPVS_DEST_ATTR_FWD_METHOD) == IP_VS_CONN_F_MASQ
             && number_in(all, IPVS_DEST_ATTR_U_THRESH) == 0};
}

std::uint32_t read_tcp_seconds(std::string_view answer) {
  return value_of<std::uint32_t>(part_of(answer, IPVS_CMD_ATTR_TIMEOUT_TCP));
}

} // namespace troupe::netd::ipvs

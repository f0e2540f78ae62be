#include "netd/proxy/userspace/sockets.hpp"

#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

namespace troupe::netd::userspace {
namespace {

using host::attribute;
using host::attribute_in;
using host::bytes_of;
using host::value_of;

std::string address_bytes(const ip_range& a) {
  return bytes_of(a.base).substr(0, width_of(a.family) / 8);
}

ip_range address_from(ip_family family, std::string_view bytes) {
  return {family, value_of<decltype(ip_range::base)>(bytes), width_of(family)};
}

} // namespace

socket_address::socket_address(const peer& of) {
  room.sin6_port = htons(of.port); // where sockaddr_in has it too, like the family
  if (of.address.family == ip_family::v6) {
    room.sin6_family = AF_INET6;
    std::memcpy(&room.sin6_addr, of.address.base.data(), sizeof room.sin6_addr);
  } else { // and sin_addr where the other has its flow information
    room.sin6_family = AF_INET;
    std::memcpy(&room.sin6_flowinfo, of.address.base.data(), sizeof(in_addr));
  }
}

peer socket_address::as_peer() const {
  return {room.sin6_family == AF_INET6 ? address_from(ip_family::v6, bytes_of(room.sin6_addr))
                                       : address_from(ip_family::v4, bytes_of(room.sin6_flowinfo)),
          ntohs(room.sin6_port)};
}

int connect_as_chosen(protocol over, const backends::choice& chosen) {
  socket_address to{chosen.endpoint};
  const int type = over == protocol::tcp ? SOCK_STREAM : SOCK_DGRAM;
  const int fd = socket(to.room.sin6_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd < 0)
    return -errno;
  bool good = setsockopt(fd, SOL_SOCKET, SO_MARK, &own_mark, sizeof own_mark) == 0;
  if (good && chosen.from) {
    const int on = 1;
    for (const int option : {IP_FREEBIND, IP_BIND_ADDRESS_NO_PORT})
      setsockopt(fd, IPPROTO_IP, option, &on, sizeof on);
    socket_address from{{*chosen.from, 0}};
    good = bind(fd, from.get(), from.size) == 0;
  }
  if (good && (connect(fd, to.get(), to.size) == 0 || errno == EINPROGRESS))
    return fd;
  const int error = errno;
  close(fd);
  return -error;
}

bool is_own_shortage(int error) {
  return error == EMFILE || error == ENFILE || error == ENOBUFS || error == ENOMEM;
}

void reset_connection(int fd) {
  const linger at_once{.l_onoff = 1, .l_linger = 0};
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  close(fd);
}

destinations::destinations(int listener) : kernel_(NETLINK_NETFILTER) {
  socket_address own;
  getsockname(listener, own.get(), &own.size);
  own_ = own.as_peer();
}

std::optional<flow> destinations::flow_of(protocol over, const peer& client) {
  const auto family = own_.address.family;
  const bool v4 = family == ip_family::v4;
  const std::uint16_t source = v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC;
  const std::uint16_t destination = v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST;
  const nfgenmsg head{.nfgen_family = static_cast<std::uint8_t>(v4 ? AF_INET : AF_INET6),
                      .version = NFNETLINK_V0,
                      .res_id = 0};
  const auto addresses = attribute(source, address_bytes(own_.address))
                         + attribute(destination, address_bytes(client.address));
  const auto ports =
    attribute(CTA_PROTO_NUM,
              bytes_of<std::uint8_t>(over == protocol::tcp ? IPPROTO_TCP : IPPROTO_UDP))
    + attribute(CTA_PROTO_SRC_PORT, bytes_of<std::uint16_t>(htons(own_.port)))
    + attribute(CTA_PROTO_DST_PORT, bytes_of<std::uint16_t>(htons(client.port)));
  const auto tuple = host::nested(CTA_TUPLE_IP, addresses) + host::nested(CTA_TUPLE_PROTO, ports);
  std::optional<flow> out;
  kernel_.ask(NFNL_SUBSYS_CTNETLINK << 8U | IPCTNL_MSG_CT_GET, 0,
              bytes_of(head) + host::nested(CTA_TUPLE_REPLY, tuple), [&](std::string_view answer) {
                const auto sent = attribute_in(answer.substr(sizeof head), CTA_TUPLE_ORIG);
                const auto port =
                  attribute_in(attribute_in(sent, CTA_TUPLE_PROTO), CTA_PROTO_DST_PORT);
                const peer to{
                  address_from(family, attribute_in(attribute_in(sent, CTA_TUPLE_IP), destination)),
                  ntohs(value_of<std::uint16_t>(port))};
                if (to != own_)
                  out = flow{over, client, to};
              });
  return out;
}

duration steady_now() { return std::chrono::steady_clock::now().time_since_epoch(); }

void complaints::say(const std::string& text) {
  const auto now = steady_now();
  if (auto [last, is_first] = said_.try_emplace(text, now);
      is_first || now - last->second >= 1min) {
    last->second = now;
    syslog(LOG_DAEMON | LOG_WARNING, "service proxy: %s", text.c_str());
  }
}

} // namespace troupe::netd::userspace

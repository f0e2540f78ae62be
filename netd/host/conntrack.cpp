#include "netd/host/conntrack.hpp"

#include "netd/host/netlink.hpp"

#include <arpa/inet.h>
#include <array>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <poll.h>
#include <set>
#include <vector>

namespace troupe::host {
namespace {

using nl_msg_ptr = std::unique_ptr<nl_msg, call<nlmsg_free>>;
using bytes = std::vector<char>;

constexpr int message_type(int order) { return (NFNL_SUBSYS_CTNETLINK << 8) | order; }
constexpr nfgenmsg header_for(std::uint8_t family) {
  return {.nfgen_family = family, .version = NFNETLINK_V0, .res_id = 0};
}

/// AF_INET or AF_INET6, and the content of CTA_TUPLE_ORIG.
using flow_name = std::pair<std::uint8_t, bytes>;

struct tuple {
  std::uint8_t protocol = 0;
  std::string destination;
  std::string source;
  std::uint16_t destination_port = 0;
  std::uint16_t source_port = 0;
};

std::string address_of(nlattr* v4, nlattr* v6) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (v4 && nla_len(v4) == sizeof(in_addr))
    inet_ntop(AF_INET, nla_data(v4), text.data(), text.size());
  else if (v6 && nla_len(v6) == sizeof(in6_addr))
    inet_ntop(AF_INET6, nla_data(v6), text.data(), text.size());
  return text.data();
}

std::uint16_t port_of(nlattr* at) { return at ? ntohs(nla_get_u16(at)) : std::uint16_t{0}; }

tuple read_tuple(nlattr* at) {
  tuple out;
  std::array<nlattr*, CTA_TUPLE_MAX + 1> parts{};
  std::array<nlattr*, CTA_IP_MAX + 1> ip{};
  std::array<nlattr*, CTA_PROTO_MAX + 1> protocol{};
  if (!at || nla_parse_nested(parts.data(), CTA_TUPLE_MAX, at, nullptr) < 0 || !parts[CTA_TUPLE_IP]
      || !parts[CTA_TUPLE_PROTO]
      || nla_parse_nested(ip.data(), CTA_IP_MAX, parts[CTA_TUPLE_IP], nullptr) < 0
      || nla_parse_nested(protocol.data(), CTA_PROTO_MAX, parts[CTA_TUPLE_PROTO], nullptr) < 0)
    return out;
  out.protocol = protocol[CTA_PROTO_NUM] ? nla_get_u8(protocol[CTA_PROTO_NUM]) : std::uint8_t{0};
  out.source = address_of(ip[CTA_IP_V4_SRC], ip[CTA_IP_V6_SRC]);
  out.destination = address_of(ip[CTA_IP_V4_DST], ip[CTA_IP_V6_DST]);
  out.source_port = port_of(protocol[CTA_PROTO_SRC_PORT]);
  out.destination_port = port_of(protocol[CTA_PROTO_DST_PORT]);
  return out;
}

struct search {
  std::function<bool(const tuple& sent, const tuple& answered)> which;
  std::uint32_t status = 0; // IPS_*, as the bits of `mask` must be
  std::uint32_t mask = 0;
  std::vector<flow_name> found{};
};

int look_at(nl_msg* message, void* context) {
  auto& s = *static_cast<search*>(context);
  std::array<nlattr*, CTA_MAX + 1> all{};
  if (nlmsg_parse(nlmsg_hdr(message), sizeof(nfgenmsg), all.data(), CTA_MAX, nullptr) < 0)
    return NL_SKIP;
  auto status = all[CTA_STATUS] ? ntohl(nla_get_u32(all[CTA_STATUS])) : 0;
  if ((status & s.mask) == s.status // kernels before 5.15 send all
      && s.which(read_tuple(all[CTA_TUPLE_ORIG]), read_tuple(all[CTA_TUPLE_REPLY]))) {
    const auto* begin = static_cast<const char*>(nla_data(all[CTA_TUPLE_ORIG]));
    s.found.emplace_back(static_cast<nfgenmsg*>(nlmsg_data(nlmsg_hdr(message)))->nfgen_family,
                         bytes{begin, begin + nla_len(all[CTA_TUPLE_ORIG])});
  }
  return NL_OK;
}

result<void> forget(nl_sock* socket, const flow_name& name) {
  const auto& [family, flow] = name;
  nl_msg_ptr message{nlmsg_alloc_simple(message_type(IPCTNL_MSG_CT_DELETE), NLM_F_REQUEST)};
  auto content = header_for(family);
  if (!message || nlmsg_append(message.get(), &content, sizeof(content), NLMSG_ALIGNTO) < 0
      || nla_put(message.get(), CTA_TUPLE_ORIG | NLA_F_NESTED, static_cast<int>(flow.size()),
                 flow.data())
           < 0)
    return failure{.message = "forget a flow: out of memory"};
  int rc = nl_send_auto(socket, message.get());
  if (rc >= 0)
    rc = nl_wait_for_ack(socket);
  if (rc < 0 && rc != -NLE_OBJ_NOTFOUND) // it may have ended by itself
    return netlink_failure("forget a flow", rc);
  return {};
}

result<nl_socket> open_tracking() {
  nl_socket socket{nl_socket_alloc()};
  if (!socket)
    return failure{.message = "open a netlink socket: out of memory"};
  if (int rc = nl_connect(socket.get(), NETLINK_NETFILTER); rc < 0)
    return netlink_failure("open a netlink socket for connection tracking", rc);
  nl_socket_set_msg_buf_size(socket.get(), 64 * 1024);
  return socket;
}

result<void> find_flows(nl_sock* socket, search& s) {
  s.found.clear();
  nl_socket_modify_cb(socket, NL_CB_VALID, NL_CB_CUSTOM, look_at, &s);
  nl_msg_ptr message{nlmsg_alloc_simple(message_type(IPCTNL_MSG_CT_GET), NLM_F_DUMP)};
  auto content = header_for(AF_UNSPEC);
  if (!message || nlmsg_append(message.get(), &content, sizeof(content), NLMSG_ALIGNTO) < 0
      || (s.mask != 0
          && (nla_put_u32(message.get(), CTA_STATUS, htonl(s.status)) < 0
              || nla_put_u32(message.get(), CTA_STATUS_MASK, htonl(s.mask)) < 0)))
    return failure{.message = "list the flows: out of memory"};
  int rc = nl_send_auto(socket, message.get());
  if (rc >= 0)
    rc = nl_recvmsgs_default(socket);
  if (rc < 0)
    return netlink_failure("list the flows", rc);
  return {};
}

/// With `respite_ms`, only those that are still found so much later.
result<std::size_t> forget_flows(search s, int respite_ms = 0) {
  OR_RETURN(auto socket, open_tracking());
  CHECK_RETURN(find_flows(socket.get(), s));
  if (respite_ms > 0 && !s.found.empty()) {
    poll(nullptr, 0, respite_ms);
    std::set<flow_name> before(s.found.begin(), s.found.end());
    CHECK_RETURN(find_flows(socket.get(), s));
    std::erase_if(s.found, [&](const flow_name& flow) { return !before.contains(flow); });
  }
  for (const auto& flow : s.found)
    CHECK_RETURN(forget(socket.get(), flow));
  return s.found.size();
}

} // namespace

result<std::size_t> forget_udp(const std::function<bool(const udp_flow&)>& which) {
  return forget_flows({.which = [&](const tuple& sent, const tuple& answered) {
    return sent.protocol == IPPROTO_UDP
           && which({.destination = sent.destination,
                     .port = sent.destination_port,
                     .answerer = answered.source,
                     .answer_port = answered.source_port});
  }});
}

result<std::size_t>
forget_unanswered(const std::function<bool(const std::string&, std::uint16_t)>& gone) {
  constexpr int respite_ms = 100;
  auto which = [&](const tuple& sent, const tuple& answered) {
    return sent.protocol == IPPROTO_TCP && gone(answered.source, answered.source_port);
  };
  return forget_flows({.which = which, .status = IPS_DST_NAT, .mask = IPS_DST_NAT | IPS_SEEN_REPLY},
                      respite_ms);
}

} // namespace troupe::host

#include "netd/host/vxlan.hpp"

#include "netd/host/netlink.hpp"

#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <linux/filter.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/route/link/vxlan.h>

namespace troupe::host {
namespace {

result<nl_addr_ptr> parse_mac(const std::string& text) {
  nl_addr* parsed = nullptr;
  if (int rc = nl_addr_parse(text.c_str(), AF_LLC, &parsed); rc < 0)
    return netlink_failure("read MAC address '" + text + "'", rc);
  return nl_addr_ptr{parsed};
}

struct neighbour_listing {
  int index = 0;
  std::set<neighbour> found;
};

int note_neighbour(nl_msg* message, void* listing) {
  auto& to = *static_cast<neighbour_listing*>(listing);
  auto* head = nlmsg_hdr(message);
  const auto* about = static_cast<const ndmsg*>(nlmsg_data(head));
  auto* address = nlmsg_find_attr(head, sizeof(ndmsg), NDA_DST);
  auto* mac = nlmsg_find_attr(head, sizeof(ndmsg), NDA_LLADDR);
  if (about->ndm_ifindex != to.index || (about->ndm_state & NUD_PERMANENT) == 0
      || address == nullptr || mac == nullptr)
    return NL_OK;
  const nl_addr_ptr ip{nl_addr_alloc_attr(address, nla_len(address) == 4 ? AF_INET : AF_INET6)};
  const nl_addr_ptr hardware{nl_addr_alloc_attr(mac, AF_LLC)};
  to.found.insert({about->ndm_family == AF_BRIDGE, text_of(ip.get()), text_of(hardware.get())});
  return NL_OK;
}

/// Has the kernel drop the notifications about other devices: their neighbours change all the time.
result<void> listen_to_neighbours(nl_sock* socket, int index) {
  std::array<sock_filter, 4> steps{
    {{BPF_LD | BPF_W | BPF_ABS, 0, 0, sizeof(nlmsghdr) + offsetof(ndmsg, ndm_ifindex)},
     {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, htonl(static_cast<std::uint32_t>(index))},
     {BPF_RET | BPF_K, 0, 0, ~0U},
     {BPF_RET | BPF_K, 0, 0, 0}}};
  const sock_fprog program{steps.size(), steps.data()};
  if (setsockopt(nl_socket_get_fd(socket), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program)
      != 0)
    return system_failure("filter the notifications about neighbours", errno);
  if (int rc = nl_socket_add_membership(socket, RTNLGRP_NEIGH); rc < 0)
    return netlink_failure("listen to changes of neighbours", rc);
  return {};
}

} // namespace

bool kernel_has_vxlan() {
  auto socket = open_netlink();
  // No kernel makes this device, and one without VXLAN gives another reason.
  rtnl_link_ptr link{rtnl_link_vxlan_alloc()};
  rtnl_link_set_name(link.get(), "no/name");
  rtnl_link_set_mtu(link.get(), 1);
  return !socket || rtnl_link_add(socket->get(), link.get(), NLM_F_CREATE) != -NLE_OPNOTSUPP;
}

result<void> create_vxlan(const std::string& name, const vxlan_link& as) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto local, parse_address(as.local));
  OR_RETURN(auto mac, parse_mac(as.mac));
  rtnl_link_ptr link{rtnl_link_vxlan_alloc()};
  rtnl_link_set_name(link.get(), name.c_str());
  rtnl_link_set_addr(link.get(), mac.get()); // udev replaces only one that the kernel chose
  rtnl_link_vxlan_set_id(link.get(), as.id);
  rtnl_link_vxlan_set_port(link.get(), as.port);
  rtnl_link_vxlan_set_local(link.get(), local.get());
  rtnl_link_vxlan_set_learning(link.get(), 0);
  if (int rc = rtnl_link_add(socket.get(), link.get(), NLM_F_CREATE | NLM_F_EXCL); rc < 0)
    return netlink_failure("create the VXLAN device " + name, rc);
  return {};
}

std::optional<vxlan_link> read_vxlan(const std::string& name) {
  auto socket = open_netlink();
  rtnl_link* found = nullptr;
  if (!socket || rtnl_link_get_kernel(socket->get(), 0, name.c_str(), &found) < 0)
    return std::nullopt;
  const rtnl_link_ptr link{found};
  if (rtnl_link_is_vxlan(found) == 0)
    return std::nullopt;
  vxlan_link out;
  std::uint32_t port = 0;
  rtnl_link_vxlan_get_id(found, &out.id);
  rtnl_link_vxlan_get_port(found, &port);
  out.port = static_cast<std::uint16_t>(port);
  if (nl_addr* local = nullptr; rtnl_link_vxlan_get_local(found, &local) == 0)
    out.local = text_of(nl_addr_ptr{local}.get());
  out.mac = text_of(rtnl_link_get_addr(found));
  return out;
}

struct neighbour_table::connection {
  std::string device;
  int index = 0;
  nl_socket orders;
  nl_socket changes;
};

neighbour_table::neighbour_table(std::unique_ptr<connection> to) : to_(std::move(to)) {}
neighbour_table::~neighbour_table() = default;

result<std::unique_ptr<neighbour_table>> neighbour_table::open(const std::string& device) {
  auto to = std::make_unique<connection>();
  to->device = device;
  OR_RETURN(to->orders, open_netlink());
  OR_RETURN(to->changes, open_netlink());
  OR_RETURN(to->index, index_of(to->orders.get(), device));
  if (to->index == 0)
    return failure{.reason = reason::not_found, .message = "there is no interface " + device};
  CHECK_RETURN(listen_to_neighbours(to->changes.get(), to->index));
  return std::unique_ptr<neighbour_table>{new neighbour_table{std::move(to)}};
}

result<void> neighbour_table::change(const neighbour& one, bool add) {
  OR_RETURN(auto address, parse_address(one.address));
  OR_RETURN(auto mac, parse_mac(one.mac));
  const std::unique_ptr<nl_msg, call<nlmsg_free>> message{
    nlmsg_alloc_simple(add ? RTM_NEWNEIGH : RTM_DELNEIGH, add ? NLM_F_CREATE | NLM_F_REPLACE : 0)};
  ndmsg head{};
  head.ndm_family =
    static_cast<std::uint8_t>(one.is_remote ? AF_BRIDGE : nl_addr_get_family(address.get()));
  head.ndm_ifindex = to_->index;
  head.ndm_state = NUD_PERMANENT;
  head.ndm_flags = one.is_remote ? NTF_SELF : 0;
  nlmsg_append(message.get(), &head, sizeof head, NLMSG_ALIGNTO);
  nla_put_addr(message.get(), NDA_DST, address.get());
  nla_put_addr(message.get(), NDA_LLADDR, mac.get());
  int rc = nl_send_auto(to_->orders.get(), message.get());
  if (rc >= 0)
    rc = nl_wait_for_ack(to_->orders.get());
  if (rc < 0 && (add || rc != -NLE_OBJ_NOTFOUND))
    return netlink_failure("change the neighbour " + one.address + " of " + to_->device, rc);
  return {};
}

result<void> neighbour_table::put(const neighbour& one) { return change(one, true); }
result<void> neighbour_table::erase(const neighbour& one) { return change(one, false); }

result<std::set<neighbour>> neighbour_table::list() {
  OR_RETURN(auto socket, open_netlink());
  neighbour_listing out{.index = to_->index, .found = {}};
  nl_socket_modify_cb(socket.get(), NL_CB_VALID, NL_CB_CUSTOM, note_neighbour, &out);
  for (const int family : {AF_UNSPEC, AF_BRIDGE}) {
    ndmsg head{};
    head.ndm_family = static_cast<std::uint8_t>(family);
    int rc = nl_send_simple(socket.get(), RTM_GETNEIGH, NLM_F_DUMP, &head, sizeof head);
    if (rc >= 0)
      rc = nl_recvmsgs_default(socket.get());
    if (rc < 0)
      return netlink_failure("list the neighbours of " + to_->device, rc);
  }
  return std::move(out.found);
}

bool neighbour_table::take_changed() {
  bool changed = false;
  char byte = 0;
  while (recv(nl_socket_get_fd(to_->changes.get()), &byte, 1, MSG_DONTWAIT) >= 0
         || errno == ENOBUFS)
    changed = true;
  return changed;
}

} // namespace troupe::host

#include "netd/host/arp.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cerrno>
#include <cstdio>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace troupe::host {
namespace {

sockaddr_ll arp_at(int index) {
  sockaddr_ll out{};
  out.sll_family = AF_PACKET;
  out.sll_protocol = htons(ETH_P_ARP);
  out.sll_ifindex = index;
  out.sll_halen = ETH_ALEN;
  return out;
}

} // namespace

result<std::unique_ptr<arp_port>> arp_port::open(const std::string& interface,
                                                 const std::string& address) {
  auto what = "use ARP on " + interface;
  auto out = std::make_unique<arp_port>();
  if (inet_pton(AF_INET, address.c_str(), out->address_.data()) != 1)
    return failure{.reason = reason::invalid, .message = what + ": " + address + " is not IPv4"};
  out->socket_ = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (out->socket_ < 0 && errno == EPERM)
    return failure{.reason = reason::forbidden, .message = what + ": operation not permitted"};
  ifreq link{};
  interface.copy(link.ifr_name, IFNAMSIZ - 1);
  if (out->socket_ < 0 || ioctl(out->socket_, SIOCGIFHWADDR, &link) != 0)
    return system_failure(what, errno);
  if (link.ifr_hwaddr.sa_family != ARPHRD_ETHER)
    return failure{.reason = reason::invalid, .message = what + ": it is no Ethernet interface"};
  std::copy_n(link.ifr_hwaddr.sa_data, ETH_ALEN, out->own_.begin());
  out->index_ = static_cast<int>(if_nametoindex(interface.c_str()));
  auto at = arp_at(out->index_);
  if (bind(out->socket_, reinterpret_cast<sockaddr*>(&at), sizeof at) != 0)
    return system_failure(what, errno);
  return out;
}

arp_port::~arp_port() {
  if (socket_ >= 0)
    close(socket_);
}

result<void> arp_port::request(const hardware& to, bool as_owner) {
  ether_arp packet{};
  packet.arp_hrd = htons(ARPHRD_ETHER);
  packet.arp_pro = htons(ETH_P_IP);
  packet.arp_hln = ETH_ALEN;
  packet.arp_pln = 4;
  packet.arp_op = htons(ARPOP_REQUEST);
  std::ranges::copy(own_, packet.arp_sha);
  std::ranges::copy(address_, packet.arp_tpa);
  if (as_owner)
    std::ranges::copy(address_, packet.arp_spa);
  auto at = arp_at(index_);
  std::ranges::copy(to, at.sll_addr);
  // A frame that a full queue or a dead port drops is lost like any other.
  if (sendto(socket_, &packet, sizeof packet, 0, reinterpret_cast<sockaddr*>(&at), sizeof at) < 0
      && errno != ENOBUFS && errno != EAGAIN)
    return system_failure("send an ARP request", errno);
  return {};
}

bool arp_port::hear(duration wait) {
  auto end = std::chrono::steady_clock::now() + wait;
  for (bool last = false; !last;) {
    auto left =
      std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
    last = left <= 0ms;
    pollfd readable{.fd = socket_, .events = POLLIN, .revents = 0};
    poll(&readable, 1, last ? 0 : static_cast<int>(left.count()));
    for (ether_arp packet{}; recv(socket_, &packet, sizeof packet, 0) >= 0; packet = {})
      if (packet.arp_op == htons(ARPOP_REPLY) && std::ranges::equal(packet.arp_spa, address_)
          && !std::ranges::equal(packet.arp_sha, own_)) {
        std::ranges::copy(packet.arp_sha, answerer_.begin());
        return true;
      }
  }
  return false;
}

result<std::string> arp_port::probe(duration wait) {
  while (hear(0s)) { // answers to earlier probes
  }
  constexpr int tries = 3;
  for (int i = 0; i < tries; ++i) {
    CHECK_RETURN(request(answerer_, false));
    if (hear(wait / tries)) {
      std::array<char, 18> text{};
      const auto& m = answerer_;
      (void)std::snprintf(text.data(), text.size(), "%02x:%02x:%02x:%02x:%02x:%02x", m[0], m[1],
                          m[2], m[3], m[4], m[5]);
      return std::string{text.data()};
    }
    answerer_ = everybody;
  }
  return std::string{};
}

result<void> arp_port::announce() { return request(everybody, true); }

} // namespace troupe::host

#include "netd/podnet/udp/pump.hpp"

#include <cerrno>
#include <cstring>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace troupe::netd {
namespace {

constexpr std::size_t batch_size = 32;     // packets
constexpr std::size_t packet_room = 65536; // bytes; nodes may differ in their MTU
constexpr int socket_queue = 4 << 20;      // bytes
constexpr int answers_per_second = 1000;   // ICMP errors

union udp_place {
  sockaddr_in6 v6;
  sockaddr_in v4;
  sockaddr any;
};

udp_place place_at(const ip_range& address, std::uint16_t port) {
  udp_place out{};
  if (address.family == ip_family::v4) {
    out.v4 = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr{}, .sin_zero{}};
    std::memcpy(&out.v4.sin_addr, address.base.data(), sizeof out.v4.sin_addr);
  } else {
    out.v6.sin6_family = AF_INET6;
    out.v6.sin6_port = htons(port);
    std::memcpy(&out.v6.sin6_addr, address.base.data(), sizeof out.v6.sin6_addr);
  }
  return out;
}

ip_range address_in_place(ip_family family, const udp_place& at) {
  return family == ip_family::v4 ? address_at(family, &at.v4.sin_addr)
                                 : address_at(family, &at.v6.sin6_addr);
}

std::size_t slot_of(ip_family family) { return static_cast<std::size_t>(family); }

/// The arguments of sendmmsg and recvmmsg.
struct datagrams {
  std::array<mmsghdr, batch_size> headers{};
  std::array<iovec, batch_size> payloads{};
  std::array<udp_place, batch_size> places{};

  void set(std::size_t i, std::uint8_t* bytes, std::size_t size) {
    payloads[i] = {bytes, size};
    headers[i] = {};
    headers[i].msg_hdr.msg_name = &places[i];
    headers[i].msg_hdr.msg_namelen = sizeof(udp_place);
    headers[i].msg_hdr.msg_iov = &payloads[i];
    headers[i].msg_hdr.msg_iovlen = 1;
  }
};

} // namespace

result<apart::owned_fd> open_overlay_socket(const ip_range& address, std::uint16_t port) {
  const auto at = place_at(address, port);
  apart::owned_fd out{socket(at.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (out) {
    auto set = [&](int level, int option, int value) {
      setsockopt(out.get(), level, option, &value, sizeof value);
    };
    for (const int option : {SO_RCVBUF, SO_RCVBUFFORCE, SO_SNDBUF, SO_SNDBUFFORCE})
      set(SOL_SOCKET, option, socket_queue);
    set(IPPROTO_IP, IP_FREEBIND, 1);
    set(IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT); // a router with a smaller MTU fragments
    if (bind(out.get(), &at.any, sizeof at) == 0)
      return out;
  }
  const int why = errno;
  auto failed =
    system_failure("listen for podNetwork udp at " + with_port(address.text(), port), why);
  if (why == EADDRINUSE)
    failed.message +=
      "; stop the program that has the port, or set another udpOverlayPort on all nodes";
  return failed;
}

struct udp_pump::batch {
  std::array<datagrams, 2> by_family;
  /// Not initialized: only pages that a packet has reached take memory.
  std::unique_ptr<std::array<std::array<std::uint8_t, packet_room>, batch_size>> room =
    std::make_unique_for_overwrite<std::array<std::array<std::uint8_t, packet_room>, batch_size>>();
};

udp_pump::udp_pump(std::vector<ip_range> pod_ranges, std::uint16_t port)
    : table(std::move(pod_ranges)), port_(port), batch_(std::make_unique<batch>()) {}

udp_pump::~udp_pump() = default;

udp_counts udp_pump::counts() const { return {sent_, received_, unreachable_, refused_, lost_}; }

void udp_pump::answer_unreachable(packet_bytes packet) {
  ++unreachable_;
  if (const auto now = std::chrono::steady_clock::now(); now - answers_since_ >= 1s) {
    answers_since_ = now;
    answers_ = 0;
  }
  if (++answers_ > answers_per_second)
    return;
  if (const auto error = unreachable_for(packet);
      !error.empty() && write(device.get(), error.data(), error.size()) < 0)
    ++lost_;
}

void udp_pump::flush(ip_family family, std::size_t count) {
  auto& all = batch_->by_family[slot_of(family)];
  for (std::size_t next = 0; next < count;) {
    const int done = sendmmsg(sockets[slot_of(family)].get(), &all.headers[next],
                              static_cast<unsigned>(count - next), 0);
    if (done > 0) {
      sent_ += static_cast<std::uint64_t>(done);
      next += static_cast<std::size_t>(done);
      continue;
    }
    // One node that cannot be reached must not cost the others their packets.
    if (const int why = errno; why != EAGAIN && why != ENOBUFS && trouble_.empty())
      trouble_ =
        system_failure("send to " + address_in_place(family, all.places[next]).text(), why).message;
    ++lost_;
    ++next;
  }
}

bool udp_pump::send_batch() {
  std::array<std::size_t, 2> queued{};
  bool is_there = true;
  for (auto& room : *batch_->room) {
    const auto size = read(device.get(), room.data(), room.size());
    if (size < 0) {
      is_there = errno == EAGAIN || errno == EINTR;
      break;
    }
    const packet_bytes packet{room.data(), static_cast<std::size_t>(size)};
    const auto way = table.way_of(packet);
    if (way.is == udp_way::kind::send) {
      auto& all = batch_->by_family[slot_of(way.node.family)];
      const auto i = queued[slot_of(way.node.family)]++;
      all.set(i, room.data(), packet.size());
      all.places[i] = place_at(way.node, port_);
    } else if (way.is != udp_way::kind::ignore) {
      answer_unreachable(packet);
      if (way.is == udp_way::kind::no_family && trouble_.empty())
        trouble_ = "the node of " + way.node.cidr() + " has no address of this node's IP family";
    }
  }
  for (const auto family : {ip_family::v4, ip_family::v6})
    flush(family, queued[slot_of(family)]);
  return is_there;
}

void udp_pump::receive_batch(ip_family family) {
  auto& all = batch_->by_family[slot_of(family)];
  auto& room = *batch_->room;
  for (std::size_t i = 0; i < batch_size; ++i)
    all.set(i, room[i].data(), packet_room);
  const int count =
    recvmmsg(sockets[slot_of(family)].get(), all.headers.data(), batch_size, 0, nullptr);
  for (std::size_t i = 0; std::cmp_less(i, count); ++i) {
    const packet_bytes packet{room[i].data(), all.headers[i].msg_len};
    const auto& from = all.places[i];
    const auto port = ntohs(family == ip_family::v4 ? from.v4.sin_port : from.v6.sin6_port);
    if (port != port_ || !table.accepts(address_in_place(family, from), packet))
      ++refused_;
    else if (write(device.get(), packet.data(), packet.size()) < 0)
      ++lost_;
    else
      ++received_;
  }
}

} // namespace troupe::netd

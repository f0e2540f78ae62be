#include "netd/host/probe.hpp"

#include "config/base/ip_range.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace troupe::host {
namespace {

/// Two for each probe: the connection and the ping. Below 0: closed, which `poll` skips.
struct probe_sockets {
  explicit probe_sockets(std::size_t probes) : all(2 * probes, pollfd{-1, 0, 0}) {}
  probe_sockets(const probe_sockets&) = delete;
  probe_sockets& operator=(const probe_sockets&) = delete;
  ~probe_sockets() { std::ranges::for_each(all, end); }
  static void end(pollfd& one) {
    if (one.fd >= 0)
      close(one.fd);
    one.fd = -1;
  }
  std::vector<pollfd> all;
};

union probed_at {
  probed_at(const std::string& address, std::uint16_t port) : six{} {
    if (family_of(address) == ip_family::v6) {
      six.sin6_family = AF_INET6;
      six.sin6_port = htons(port);
      inet_pton(AF_INET6, address.c_str(), &six.sin6_addr);
    } else {
      four = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {}, .sin_zero = {}};
      inet_pton(AF_INET, address.c_str(), &four.sin_addr);
    }
  }
  sockaddr_in6 six;
  sockaddr_in four;
  sockaddr any;
};

/// Else the other's own pings would count.
void take_only_echo_replies(int fd, bool six) {
  constexpr int icmp_filter = 1;           // of linux/icmp.h, and the same for IPv6
  std::array<std::uint32_t, 8> unwanted{}; // a bit for each type
  const unsigned reply = six ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY;
  unwanted.fill(~0U);
  unwanted.at(reply / 32) = ~(1U << reply % 32);
  setsockopt(fd, six ? SOL_ICMPV6 : SOL_RAW, icmp_filter, unwanted.data(), sizeof unwanted);
}

/// Without a route there, `into` stays closed.
result<void> send_probe(const probe& p, bool ping, pollfd& into) {
  const bool six = family_of(p.to) == ip_family::v6;
  const probed_at from{p.from, 0};
  const probed_at to{p.to, ping ? std::uint16_t{0} : p.port};
  const int icmp = six ? int{IPPROTO_ICMPV6} : int{IPPROTO_ICMP};
  into.fd = socket(six ? AF_INET6 : AF_INET,
                   (ping ? SOCK_RAW : SOCK_STREAM) | SOCK_CLOEXEC | SOCK_NONBLOCK, ping ? icmp : 0);
  into.events = ping ? POLLIN : POLLOUT;
  if (into.fd < 0 || bind(into.fd, &from.any, sizeof from) != 0
      || (!p.device.empty()
          && setsockopt(into.fd, SOL_SOCKET, SO_BINDTODEVICE, p.device.data(),
                        static_cast<socklen_t>(p.device.size()))
               != 0))
    return system_failure("probe " + p.to + " from " + p.from, errno);
  if (ping)
    take_only_echo_replies(into.fd, six);
  icmphdr echo{};
  echo.type = six ? ICMP6_ECHO_REQUEST : ICMP_ECHO;
  echo.checksum = six ? 0 : htons(0xffff - (ICMP_ECHO << 8)); // the kernel sets IPv6's
  if ((connect(into.fd, &to.any, sizeof to) != 0 && errno != EINPROGRESS)
      || (ping && send(into.fd, &echo, sizeof echo, 0) < 0))
    probe_sockets::end(into);
  return {};
}

} // namespace

result<std::vector<bool>> answered(const std::vector<probe>& all, duration limit) {
  probe_sockets open{all.size()};
  for (std::size_t i = 0; i < all.size(); ++i) {
    CHECK_RETURN(send_probe(all[i], false, open.all[2 * i]));
    if (!all[i].must_accept)
      CHECK_RETURN(send_probe(all[i], true, open.all[2 * i + 1]));
  }
  std::vector<bool> out(all.size());
  const auto end = std::chrono::steady_clock::now() + limit;
  while (std::ranges::any_of(open.all, [](const pollfd& one) { return one.fd >= 0; })) {
    const auto left = std::max<duration>(end - std::chrono::steady_clock::now(), 0s);
    const auto ready = poll(open.all.data(), open.all.size(), static_cast<int>(left / 1ms));
    if (ready == 0)
      break;
    if (ready < 0 && errno != EINTR)
      return system_failure("wait for the answers to probes", errno);
    for (std::size_t i = 0; ready > 0 && i < open.all.size(); ++i) {
      if (open.all[i].fd < 0 || open.all[i].revents == 0)
        continue;
      int error = 0; // a connected raw socket gets only what comes from that address
      socklen_t size = sizeof error;
      getsockopt(open.all[i].fd, SOL_SOCKET, SO_ERROR, &error, &size);
      probe_sockets::end(open.all[i]);
      if (error == 0 || (error == ECONNREFUSED && !all[i / 2].must_accept)) {
        out[i / 2] = true;
        probe_sockets::end(open.all[i ^ 1U]);
      }
    }
  }
  return out;
}

} // namespace troupe::host

#include "netd/host/probe.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cerrno>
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

sockaddr_in probed_at(const std::string& address, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(port);
  inet_pton(AF_INET, address.c_str(), &out.sin_addr);
  return out;
}

/// Without a route there, `into` stays closed.
result<void> send_probe(const probe& p, bool ping, pollfd& into) {
  const auto from = probed_at(p.from, 0);
  const auto to = probed_at(p.to, p.port);
  into.fd = socket(AF_INET, (ping ? SOCK_RAW : SOCK_STREAM) | SOCK_CLOEXEC | SOCK_NONBLOCK,
                   ping ? IPPROTO_ICMP : IPPROTO_TCP);
  into.events = ping ? POLLIN : POLLOUT;
  if (into.fd < 0 || bind(into.fd, reinterpret_cast<const sockaddr*>(&from), sizeof from) != 0)
    return system_failure("probe " + p.to + " from " + p.from, errno);
  constexpr int icmp_filter = 1; // of linux/icmp.h. Else the other's own pings would count
  const std::uint32_t unwanted = ~(1U << ICMP_ECHOREPLY);
  if (ping)
    setsockopt(into.fd, SOL_RAW, icmp_filter, &unwanted, sizeof unwanted);
  icmphdr echo{};
  echo.type = ICMP_ECHO;
  echo.checksum = htons(0xffff - (ICMP_ECHO << 8));
  if ((connect(into.fd, reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0
       && errno != EINPROGRESS)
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

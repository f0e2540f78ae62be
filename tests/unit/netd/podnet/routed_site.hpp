// Three nodes with a pod each, in both IP families. Nodes 1 and 2 share a link; node 3 is behind a
// router that has no routes to pods.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/ip_range.hpp"
#include "netd/apart/handover.hpp"
#include "netd/host/command.hpp"
#include "netd/podnet/carrier.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <netdb.h>
#include <poll.h>
#include <thread>

namespace troupe::routed {

using apart::owned_fd;
using spaces::space;

inline constexpr std::array both_families{ip_family::v4, ip_family::v6};
inline const std::vector<std::string> pod_ranges{"10.244.0.0/16", "fd44::/48"};
inline constexpr int wait_limit = 60'000; // milliseconds

inline bool may_make_spaces() {
  if (geteuid() != 0)
    MESSAGE("skipped: needs root to make network namespaces");
  return geteuid() == 0;
}

inline bool until(const std::function<bool()>& holds) {
  const auto last = std::chrono::steady_clock::now() + std::chrono::milliseconds{wait_limit};
  while (!holds()) {
    if (std::chrono::steady_clock::now() > last)
      return false;
    poll(nullptr, 0, 25);
  }
  return true;
}

/// This thread is in that namespace for the lifetime. What it opens or starts stays there.
class visit {
public:
  explicit visit(const space& in) { invariant(spaces::enter(in), "the namespace is there"); }
  visit(const visit&) = delete;
  visit& operator=(const visit&) = delete;
  ~visit() { setns(home_.get(), CLONE_NEWNET); }

private:
  owned_fd home_{open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
};

template <class F> auto at(const space& in, F what) {
  const visit there{in};
  return what();
}

inline std::string shell(const space& in, const std::string& script) {
  const auto out = at(in, [&] { return host::output_of({"sh", "-ec", script}); });
  INFO(script, ": ", (out ? "" : out.error().message));
  REQUIRE(out);
  return *out;
}

inline std::string numbered(std::string text, int n) {
  std::ranges::replace(text, '#', static_cast<char>('0' + n));
  std::ranges::replace(text, '%', n == 3 ? '2' : '1'); // its link
  return text;
}
inline std::string node_address(int n, ip_family f) {
  return numbered(f == ip_family::v4 ? "10.99.%.1#" : "fd99:%::1#", n);
}
inline std::string router_address(int n, ip_family f) {
  return numbered(f == ip_family::v4 ? "10.99.%.1" : "fd99:%::1", n);
}
inline std::string pod_subnet(int n, ip_family f) {
  return numbered(f == ip_family::v4 ? "10.244.#.0/24" : "fd44:0:0:#::/64", n);
}
inline std::string pod_address(int n, ip_family f) {
  return ip_range::parse(pod_subnet(n, f)).value().address(2);
}
inline netd::carried_node node_of(int n) {
  return {{node_address(n, ip_family::v4), node_address(n, ip_family::v6)},
          {pod_subnet(n, ip_family::v4), pod_subnet(n, ip_family::v6)}};
}
/// All that node `n` knows.
inline netd::carried_changes view_of(int n) {
  netd::carried_changes out{.self = node_of(n), .whole = true};
  for (const int other : {1, 2, 3})
    if (other != n)
      out.nodes[numbered("n#", other)] = node_of(other);
  return out;
}

struct site {
  space router;
  std::array<space, 3> nodes;
  std::array<space, 3> pods;
  const space& node(int n) const { return nodes.at(static_cast<std::size_t>(n - 1)); }
  const space& pod(int n) const { return pods.at(static_cast<std::size_t>(n - 1)); }

  site() {
    const std::string begin = "cd /proc/sys/net; echo 0 > ipv6/conf/default/accept_dad\n";
    const auto forward = begin + "echo 1 > ipv4/ip_forward; echo 1 > ipv6/conf/all/forwarding\n"
                         + "echo 2 > ipv4/conf/all/rp_filter\n";
    const std::string batch = "ip -batch - <<END\nlink set lo up\n";
    for (const int n : {1, 2, 3}) {
      if (n != 2)
        shell(
          router,
          numbered(forward + batch
                     + "link add lan% up type bridge\n"
                       "address add 10.99.%.1/24 dev lan%\naddress add fd99:%::1/64 dev lan%\nEND",
                   n));
      shell(node(n),
            forward + batch + numbered("link add eth0 up type veth peer port# netns ", n)
              + std::to_string(router.pid()) + "\nlink add cbr0 up type veth peer eth0 netns "
              + std::to_string(pod(n).pid())
              + numbered(
                "\naddress add 10.99.%.1#/24 dev eth0\naddress add fd99:%::1#/64 dev eth0 nodad\n"
                "address add 10.244.#.1/24 dev cbr0\naddress add fd44:0:0:#::1/64 dev cbr0 nodad\n"
                "route add default via 10.99.%.1\nroute add default via fd99:%::1\nEND",
                n));
      shell(router, numbered("ip link set port# master lan% up", n));
      shell(pod(n),
            numbered("echo 0 > /proc/sys/net/ipv6/conf/eth0/accept_dad\n" + batch
                       + "link set eth0 up\naddress add 10.244.#.2/24 dev eth0\n"
                         "address add fd44:0:0:#::2/64 dev eth0\nroute add default via 10.244.#.1\n"
                         "route add default via fd44:0:0:#::1\nEND",
                     n));
    }
  }
};

struct socket_place {
  sockaddr_in6 room{};
  socklen_t size = sizeof room;
  socket_place() = default;
  socket_place(const std::string& address, std::uint16_t port) {
    const bool v4 = family_of(address) == ip_family::v4;
    room.sin6_family = v4 ? AF_INET : AF_INET6;
    room.sin6_port = htons(port);
    inet_pton(room.sin6_family, address.c_str(),
              v4 ? static_cast<void*>(&room.sin6_flowinfo) : &room.sin6_addr);
  }
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&room); }
  std::string address() {
    std::array<char, INET6_ADDRSTRLEN> text{};
    getnameinfo(get(), size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
    return text.data();
  }
};

inline bool is_ready(const owned_fd& fd, short events, int within = wait_limit) {
  pollfd watched{fd.get(), events, 0};
  return poll(&watched, 1, within) > 0;
}

/// It never blocks. Port 0: any.
inline owned_fd bound(const space& in, int type, const std::string& address,
                      std::uint16_t port = 0) {
  socket_place place{address, port};
  const visit there{in};
  owned_fd out{socket(place.room.sin6_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  REQUIRE(bind(out.get(), place.get(), place.size) == 0);
  return out;
}

inline void connect_to(const owned_fd& from, const owned_fd& to) {
  socket_place place;
  getsockname(to.get(), place.get(), &place.size);
  std::ignore = connect(from.get(), place.get(), place.size);
}

inline int error_of(const owned_fd& socket) {
  int out = 0;
  socklen_t size = sizeof out;
  getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &out, &size);
  return out;
}

/// TCP, to the pod of node `to`.
struct connection {
  owned_fd client;
  owned_fd server;
  std::string seen; // the client's address at the server; empty: it has not come

  connection(const site& s, const space& from, int to, ip_family f)
      : client(bound(from, SOCK_STREAM, f == ip_family::v4 ? "0.0.0.0" : "::")) {
    const auto listener = bound(s.pod(to), SOCK_STREAM, pod_address(to, f));
    listen(listener.get(), 1);
    connect_to(client, listener);
    socket_place peer;
    if (is_ready(client, POLLOUT) && error_of(client) == 0 && is_ready(listener, POLLIN))
      server =
        owned_fd{accept4(listener.get(), peer.get(), &peer.size, SOCK_NONBLOCK | SOCK_CLOEXEC)};
    seen = peer.address();
  }

  /// Some full packets come unchanged, in both directions.
  bool carries() const { return passes(client, server) && passes(server, client); }

  static bool passes(const owned_fd& from, const owned_fd& to) {
    std::string sent(100'000, ' ');
    for (std::size_t i = 0; i < sent.size(); ++i)
      sent[i] = static_cast<char>(i % 251);
    std::string got(sent.size(), ' ');
    for (std::size_t out = 0, in = 0; in < got.size();) {
      out += static_cast<std::size_t>(
        std::max(send(from.get(), &sent[out], sent.size() - out, MSG_NOSIGNAL), 0L));
      const auto size = to && is_ready(to, POLLIN) ? read(to.get(), &got[in], got.size() - in) : 0;
      if (size <= 0)
        return false;
      in += static_cast<std::size_t>(size);
    }
    return got == sent;
  }
};

inline void check_all_pods_meet(const site& s, ip_family f) {
  for (const int from : {1, 2, 3})
    for (const int to : {1, 2, 3})
      if (from != to) {
        INFO("from pod ", from, " to ", pod_address(to, f));
        const connection c{s, s.pod(from), to, f};
        REQUIRE(c.seen == pod_address(from, f));
        REQUIRE(c.carries());
      }
}

/// A datagram goes back and forth between two pods. Nobody repeats it.
class rally {
public:
  rally(const site& s, int one, int other, ip_family f)
      : ends_{bound(s.pod(one), SOCK_DGRAM, pod_address(one, f)),
              bound(s.pod(other), SOCK_DGRAM, pod_address(other, f))} {
    connect_to(ends_[0], ends_[1]);
    connect_to(ends_[1], ends_[0]);
    player_ = std::jthread{[this](const std::stop_token& stop) {
      for (char ball = 0; !stop.stop_requested(); ++hits_) {
        const auto& to = ends_.at(1 - hits_ % 2);
        send(ends_.at(hits_ % 2).get(), &ball, 1, 0);
        while (!is_ready(to, POLLIN, 100) || read(to.get(), &ball, 1) != 1)
          if (stop.stop_requested())
            return;
        poll(nullptr, 0, 2);
      }
    }};
  }
  /// No datagram has been lost so far.
  bool goes_on() const {
    return until([&, before = hits_.load()] { return hits_ > before + 2; });
  }

private:
  std::array<owned_fd, 2> ends_;
  std::atomic<std::size_t> hits_{0};
  std::jthread player_;
};

/// Waits for a finding that has the text in its reason, what was found or the fix.
inline bool finds(const space& in, netd::carrier& of, const std::string& text) {
  return until([&] {
    return std::ranges::any_of(at(in, [&] { return of.look(); }), [&](const auto& f) {
      return (f.reason + ": " + f.found + "; " + f.fix).find(text) != std::string::npos;
    });
  });
}

/// Links, addresses, rules and routes, without what comes and goes by itself.
inline std::string network_of(const space& in) {
  return shell(
    in, "{ ip -br address; for f in -4 -6; do ip $f rule; ip $f route show table all; done; }"
        " | sed 's/ *fe80::[^ ]*\\/64//' | grep -v 'fe80::\\|ff00::'");
}

} // namespace troupe::routed

// Packets between network namespaces, from one thread.
#pragma once

#include "config/base/invariant.hpp"
#include "config/base/ip_range.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"

#include <netdb.h>
#include <poll.h>

namespace troupe::spaces {

inline constexpr int patience_ms = 20'000;

/// While it lives, the thread is in that namespace.
class inside {
public:
  explicit inside(const space& there) { invariant(enter(there), "a test enters its namespace"); }
  inside(const inside&) = delete;
  inside& operator=(const inside&) = delete;
  ~inside() {
    setns(before_, CLONE_NEWNET);
    close(before_);
  }

private:
  int before_ = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
};

/// A socket that never blocks, for one address and port: to listen at them, or to send there.
class plug {
public:
  plug(const space& in, int type, const std::string& address, std::uint16_t port) {
    addrinfo wanted{};
    wanted.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    invariant(getaddrinfo(address.c_str(), std::to_string(port).c_str(), &wanted, &at_) == 0,
              "a test names an address");
    const inside there{in};
    fd_ = socket(at_->ai_family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    const int on = 1;
    setsockopt(fd_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  }
  plug(const plug&) = delete;
  plug& operator=(const plug&) = delete;
  ~plug() {
    close(fd_);
    freeaddrinfo(at_);
  }

  int fd() const { return fd_; }
  bool listens() const {
    return bind(fd_, at_->ai_addr, at_->ai_addrlen) == 0
           && (listen(fd_, 4096) == 0 || errno == EOPNOTSUPP);
  }
  void dial() const { (void)connect(fd_, at_->ai_addr, at_->ai_addrlen); }
  void put(const std::string& datagram) const { put(datagram, *this); }
  /// To the address of another plug.
  void put(const std::string& datagram, const plug& to) const {
    sendto(fd_, datagram.data(), datagram.size(), 0, to.at_->ai_addr, to.at_->ai_addrlen);
  }
  bool readable(int ms = patience_ms) const {
    pollfd one{fd_, POLLIN, 0};
    return poll(&one, 1, ms) == 1;
  }
  /// The next datagram; empty: none came.
  std::string take(int ms = patience_ms) const {
    std::string out(65536, '\0');
    const auto size = readable(ms) ? recv(fd_, out.data(), out.size(), 0) : 0;
    out.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
    return out;
  }

private:
  addrinfo* at_ = nullptr;
  int fd_ = -1;
};

/// Both ends of a TCP connection to a port that it opens at `to`.
class connection {
public:
  connection(const space& from, const space& to, const std::string& address,
             std::uint16_t dialed = 8080)
      : client_(from, SOCK_STREAM, address, dialed) {
    const plug door{to, SOCK_STREAM, family_of(address) == ip_family::v4 ? "0.0.0.0" : "::", 8080};
    invariant(door.listens(), "a test's port is free");
    client_.dial();
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    auto* any = reinterpret_cast<sockaddr*>(&peer);
    std::array<char, NI_MAXHOST> text{};
    if (door.readable()
        && (server_ = accept4(door.fd(), any, &size, SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0)
      getnameinfo(any, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
    source_ = text.data();
  }
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  ~connection() { close(server_); }

  /// The client's address as the server sees it; empty: there is no connection.
  const std::string& source() const { return source_; }
  int client() const { return client_.fd(); }
  /// Full segments pass, both ways.
  bool carries() const {
    return server_ >= 0 && moves(client(), server_) && moves(server_, client());
  }

private:
  static bool moves(int from, int to) {
    constexpr ssize_t all = 100'000;
    std::string bytes(all, 'x');
    for (ssize_t sent = 0, got = 0; got < all;) {
      std::array<pollfd, 2> ends{{{sent < all ? from : -1, POLLOUT, 0}, {to, POLLIN, 0}}};
      if (poll(ends.data(), ends.size(), patience_ms) <= 0
          || ((ends[0].revents | ends[1].revents) & (POLLERR | POLLHUP)) != 0)
        return false;
      sent += std::max<ssize_t>(
        0, send(from, bytes.data(), static_cast<std::size_t>(all - sent), MSG_NOSIGNAL));
      got += std::max<ssize_t>(0, recv(to, bytes.data(), bytes.size(), 0));
    }
    return true;
  }

  plug client_;
  int server_ = -1;
  std::string source_;
};

} // namespace troupe::spaces

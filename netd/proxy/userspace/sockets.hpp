// The proxy's system calls.
#pragma once

#include "netd/host/plain_netlink.hpp"
#include "netd/proxy/userspace/backends.hpp"

#include <netinet/in.h>

namespace troupe::netd::userspace {

/// An address of either family, as system calls take and fill it.
struct socket_address {
  socket_address() = default;
  explicit socket_address(const peer& of);
  peer as_peer() const;
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&room); }

  sockaddr_in6 room{};
  socklen_t size = sizeof room;
};

/// A socket that does not block and is connected, or connecting, as chosen. Below 0: minus errno.
int connect_as_chosen(protocol over, const backends::choice& chosen);
/// That error of `connect_as_chosen` is this machine's, so no other endpoint would help.
bool is_own_shortage(int error);
/// Closes a TCP connection so that its peer sees an error.
void reset_connection(int fd);

/// Asks the kernel's connection tracking where clients wanted to go.
class destinations {
public:
  /// `listener`: a socket that the rules lead to.
  explicit destinations(int listener);
  /// Nothing: the kernel has no such flow, or the rules have not translated it.
  std::optional<flow> flow_of(protocol over, const peer& client);

private:
  peer own_;
  host::plain_netlink kernel_;
};

duration steady_now();
/// To the system's log, at most once a minute for each text.
class complaints {
public:
  void say(const std::string& text);

private:
  std::map<std::string, duration> said_;
};

} // namespace troupe::netd::userspace

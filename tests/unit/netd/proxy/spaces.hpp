// Routes, and network namespaces to serve them in, for the tests of the nftables proxy.
#pragma once

#include "netd/host/link.hpp"
#include "netd/proxy/nftables/table.hpp"

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <cstdio>
#include <functional>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::netd {

inline const proxy_options options{.table = "troupe",
                                 .cluster_cidr = "10.244.0.0/16",
                                 .service_cidr = "10.96.0.0/12",
                                 .no_masquerade = {}};

inline bool skipped_without_root() {
  if (geteuid() == 0)
    return false;
  MESSAGE("skipped: needs root to make network namespaces");
  return true;
}

inline service_route web(std::vector<endpoint> endpoints, std::uint16_t node_port = 0) {
  service_route out{.name = "default/web:", .over = protocol::tcp, .ways = {}};
  out.ways = {{.address = "10.96.0.20", .port = 80, .endpoints = endpoints}};
  if (node_port != 0)
    out.ways.push_back(
      {.address = {}, .port = node_port, .endpoints = endpoints, .masquerade = true});
  return out;
}

/// The routes of "default/web", as changes.
inline route_changes only(std::vector<service_route> routes) {
  route_changes out;
  out.services["default/web"] =
    std::make_shared<const std::vector<service_route>>(std::move(routes));
  return out;
}

/// Runs `body` in a child process with a network namespace of its own.
inline bool in_own_namespace(const std::function<result<void>()>& body) {
  auto pid = fork();
  if (pid == 0) {
    if (unshare(CLONE_NEWNET) != 0)
      _exit(3);
    auto done = body();
    if (!done)
      fprintf(stderr, "%s\n", done.error().message.c_str());
    _exit(done ? 0 : 1);
  }
  int status = 0;
  waitpid(pid, &status, 0);
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

inline result<void> expect(bool holds, const char* what) {
  if (holds)
    return {};
  return failure{.message = what};
}

struct tcp_socket {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  tcp_socket() = default;
  tcp_socket(const tcp_socket&) = delete;
  tcp_socket& operator=(const tcp_socket&) = delete;
  ~tcp_socket() { close(fd); }
};

inline sockaddr_in address(const char* ip, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(port);
  inet_pton(AF_INET, ip, &out.sin_addr);
  return out;
}

inline int try_connect(const char* ip, std::uint16_t port) {
  tcp_socket s;
  auto to = address(ip, port);
  return connect(s.fd, reinterpret_cast<sockaddr*>(&to), sizeof(to)) == 0 ? 0 : errno;
}

} // namespace troupe::netd

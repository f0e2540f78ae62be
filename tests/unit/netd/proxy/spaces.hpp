// Routes, and network namespaces to serve them in. Tests write IPv4 addresses; routes and sockets
// take them into the family under test.
#pragma once

#include "netd/host/command.hpp"
#include "netd/host/link.hpp"
#include "netd/host/route.hpp"
#include "tests/unit/netd/packets/samples.hpp"
#include "tests/unit/netd/proxy/apart.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cstdio>
#include <functional>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace troupe::netd {

inline std::string ip(const std::string& ipv4) { return packets::as(tested_family, ipv4); }
inline const proxy_options options = packets::sample_options(ip_family::v4);

inline service_route web(const std::vector<endpoint>& endpoints, std::uint16_t node_port = 0) {
  endpoint_set all;
  for (const auto& one : endpoints)
    all.insert({ip(one.ip), one.port});
  service_route out{.name = "default/web:", .ways = {}, .family = tested_family};
  out.ways = {{.address = ip("10.96.0.20"), .port = 80, .endpoints = all}};
  if (node_port != 0)
    out.ways.push_back({.address = {}, .port = node_port, .endpoints = all, .masquerade = true});
  return out;
}

/// The routes of "default/web", as changes.
inline route_changes only(std::vector<service_route> routes) {
  route_changes out;
  out.services["default/web"] =
    std::make_shared<const std::vector<service_route>>(std::move(routes));
  return out;
}

inline result<void> expect(bool holds, const std::string& what) {
  if (holds)
    return {};
  return failure{.message = what};
}

inline result<std::string> shell(const std::string& command) {
  return host::output_of(
    {"sh", "-ec", command}, {},
    {tested_family == ip_family::v4 ? "ip=ip" : "ip=ip6", "web=" + ip("10.96.0.20")});
}

/// The kernel takes a new IPv6 address for its own a moment later.
inline result<void> until_local(const std::string& ipv4) {
  CHECK_RETURN(shell("until ip route get " + ip(ipv4) + " | grep -q ^local; do :; done"));
  return {};
}

/// Gives the namespace 10.244.1.2 and `more`, and a route to the cluster IPs.
inline result<void> make_node(const std::vector<std::string>& more = {}) {
  CHECK_RETURN(host::set_up("lo"));
  CHECK_RETURN(host::create_bridge("br0", ip("10.244.1.2/8")));
  for (const auto& one : more) {
    CHECK_RETURN(host::add_address("br0", ip(one + "/8")));
    CHECK_RETURN(until_local(one));
  }
  return until_local("10.244.1.2");
}

inline result<std::unique_ptr<service_proxy>>
open_mode(const tested_mode& mode, const std::vector<ip_family>& families = {tested_family}) {
  auto choice = mode.choice;
  choice.data_dir = tested_data_dir;
  for (const auto family : families)
    choice.families.push_back(packets::sample_options(family));
  return open_proxy(std::move(choice));
}

inline void in_own_namespace(std::function<result<void>()> body) {
  run_apart({{.body = std::move(body)}});
}

inline void in_both_families(const std::function<result<void>()>& body) {
  run_apart({{body, ip_family::v4}, {body, ip_family::v6}});
}

inline void in_every_mode(const std::function<result<void>(const tested_mode&)>& body,
                          const std::vector<ip_family>& families = {ip_family::v4, ip_family::v6}) {
  std::vector<run_in_namespace> all;
  for (const auto& mode : tested_modes)
    for (const auto family : families)
      all.push_back({[&] { return body(mode); }, family, {mode}});
  run_apart(all);
}

/// Of the family under test. What should happen is given 30 s, what should not 300 ms.
class test_socket {
public:
  explicit test_socket(int type = SOCK_STREAM, bool patient = true)
      : test_socket(
        opened{socket(tested_family == ip_family::v4 ? AF_INET : AF_INET6, type | SOCK_CLOEXEC, 0)},
        patient) {}
  test_socket(const test_socket&) = delete;
  test_socket& operator=(const test_socket&) = delete;
  ~test_socket() { close(fd_); }

  /// Binds it, and has a TCP socket listen.
  bool serve(const std::string& ipv4, std::uint16_t port, int backlog = 64) const {
    return take(ipv4, port) && (listen(fd_, backlog) == 0 || errno == EOPNOTSUPP);
  }
  bool take(const std::string& ipv4, std::uint16_t port) const {
    const auto at = address(ipv4, port);
    return bind(fd_, at->ai_addr, at->ai_addrlen) == 0;
  }
  /// 0, or errno.
  int call(const std::string& ipv4, std::uint16_t port) const {
    const auto to = address(ipv4, port);
    return connect(fd_, to->ai_addr, to->ai_addrlen) == 0 ? 0 : errno;
  }
  test_socket accepted() const {
    return {opened{accept4(fd_, nullptr, nullptr, SOCK_CLOEXEC)}, true};
  }
  /// A connection waits to be accepted.
  bool is_called() const {
    pollfd one{.fd = fd_, .events = POLLIN, .revents = 0};
    return poll(&one, 1, 30'000) == 1;
  }
  int get() const { return fd_; }
  bool is_open() const { return fd_ >= 0; }
  void end() const { shutdown(fd_, SHUT_RDWR); }

  void say(const std::string& text) const { send(fd_, text.data(), text.size(), MSG_NOSIGNAL); }
  void say_to(const std::string& ipv4, std::uint16_t port) const {
    const auto to = address(ipv4, port);
    sendto(fd_, "x", 1, 0, to->ai_addr, to->ai_addrlen);
  }
  std::string hear(int flags = 0) const {
    std::array<char, 1024> text{};
    const auto n = TEMP_FAILURE_RETRY(recv(fd_, text.data(), text.size(), flags));
    return {text.data(), n < 0 ? 0 : static_cast<std::size_t>(n)};
  }
  /// Sends one datagram back.
  void echo() const {
    std::array<char, 8192> text{};
    sockaddr_storage room{};
    auto* from = reinterpret_cast<sockaddr*>(&room);
    socklen_t size = sizeof room;
    if (const auto n = recvfrom(fd_, text.data(), text.size(), 0, from, &size); n > 0)
      sendto(fd_, text.data(), static_cast<std::size_t>(n), 0, from, size);
  }
  /// Its address.
  std::string peer() const {
    sockaddr_storage room{};
    auto* from = reinterpret_cast<sockaddr*>(&room);
    socklen_t size = sizeof room;
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (getpeername(fd_, from, &size) == 0)
      getnameinfo(from, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
    return text.data();
  }

private:
  struct opened {
    int fd;
  };
  test_socket(opened made, bool patient) : fd_(made.fd) {
    const auto deadline = patient ? timeval{30, 0} : timeval{0, 300'000};
    for (const int which : {SO_SNDTIMEO, SO_RCVTIMEO})
      setsockopt(fd_, SOL_SOCKET, which, &deadline, sizeof deadline);
  }
  static std::shared_ptr<addrinfo> address(const std::string& ipv4, std::uint16_t port) {
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    addrinfo* found = nullptr;
    invariant(getaddrinfo(ip(ipv4).c_str(), std::to_string(port).c_str(), &hints, &found) == 0,
              "a test names addresses");
    return {found, freeaddrinfo};
  }
  int fd_;
};

/// Answers every connection with its name, or without one with the client's address.
class named_server {
public:
  named_server(const std::string& ipv4, std::uint16_t port, std::string name = {}) {
    invariant(listener_.serve(ipv4, port), "a test's server can listen");
    thread_ = std::jthread{[this, name = std::move(name)](const std::stop_token& stop) {
      while (!stop.stop_requested())
        if (const auto client = listener_.accepted(); client.is_open())
          client.say(name.empty() ? client.peer() : name);
    }};
  }
  named_server(const named_server&) = delete;
  named_server& operator=(const named_server&) = delete;
  ~named_server() {
    thread_.request_stop();
    listener_.end();
  }

private:
  test_socket listener_;
  std::jthread thread_;
};

/// What the server says, or "refused", or "silence".
inline std::string ask(const std::string& ipv4, std::uint16_t port, bool patient = true) {
  const test_socket s{SOCK_STREAM, patient};
  if (const int error = s.call(ipv4, port); error != 0)
    return error == ECONNREFUSED ? "refused" : "silence";
  return s.hear();
}

inline result<void> expect_answer(const std::string& ipv4, std::uint16_t port,
                                  const std::string& wanted, const std::string& what) {
  const auto said = ask(ipv4, port, wanted != "silence");
  return expect(said == wanted, what + ": " + said + " in place of " + wanted);
}

/// A connection to `web`, whose endpoint must be 10.244.1.2:7070.
class lasting_connection {
public:
  result<void> check() const {
    client_.say("x");
    served_.say("y");
    return expect(served_.hear() == "x" && client_.hear() == "y", "the connection goes on");
  }

private:
  test_socket connect() const {
    invariant(listener_.serve("10.244.1.2", 7070) && client_.call("10.96.0.20", 80) == 0,
              "the rules lead to the lasting connection's endpoint");
    return listener_.accepted();
  }
  test_socket listener_;
  test_socket client_;
  test_socket served_ = connect();
};

} // namespace troupe::netd

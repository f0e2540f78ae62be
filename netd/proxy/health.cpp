#include "netd/proxy/health.hpp"

#include "config/base/clock.hpp"

#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <list>
#include <mutex>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace troupe::netd {
namespace {

using steady = std::chrono::steady_clock;

constexpr std::size_t most_clients = 256;
constexpr std::size_t longest_request = 8192;
constexpr auto patience = std::chrono::seconds{5};

class descriptor {
public:
  explicit descriptor(int fd) : fd_(fd) {}
  descriptor(descriptor&& o) noexcept : fd_(std::exchange(o.fd_, -1)) {}
  descriptor& operator=(descriptor&& o) noexcept {
    std::swap(fd_, o.fd_);
    return *this;
  }
  descriptor(const descriptor&) = delete;
  descriptor& operator=(const descriptor&) = delete;
  ~descriptor() {
    if (fd_ >= 0)
      close(fd_);
  }
  int get() const { return fd_; }

private:
  int fd_;
};

result<descriptor> listen_at(ip_family family, std::uint16_t port) {
  const sa_family_t domain = family == ip_family::v4 ? AF_INET : AF_INET6;
  descriptor made{socket(domain, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  int yes = 1;
  setsockopt(made.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  if (family == ip_family::v6)
    setsockopt(made.get(), IPPROTO_IPV6, IPV6_V6ONLY, &yes, sizeof(yes));
  sockaddr_in6 at{}; // without an address it is a sockaddr_in too
  at.sin6_family = domain;
  at.sin6_port = htons(port);
  if (made.get() < 0
      || bind(made.get(), reinterpret_cast<sockaddr*>(&at), sizeof(at)) != 0 // NOLINT: the C API
      || listen(made.get(), 64) != 0)
    return system_failure("listen at the health check port " + std::to_string(port), errno);
  return made;
}

std::string answer(const std::string& service, std::size_t endpoints) {
  auto slash = service.find('/');
  auto count = std::to_string(endpoints);
  auto body = R"({"service":{"namespace":")" + service.substr(0, slash) + R"(","name":")"
              + service.substr(slash + 1) + R"("},"localEndpoints":)" + count
              + R"(,"serviceProxyHealthy":true})";
  return std::string{"HTTP/1.1 "} + (endpoints > 0 ? "200 OK" : "503 Service Unavailable")
         + "\r\nContent-Type: application/json\r\nX-Load-Balancing-Endpoint-Weight: " + count
         + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\nConnection: close\r\n\r\n"
         + body;
}

} // namespace

struct health_server::state {
  struct service {
    descriptor listener;
    health_port now;
  };
  struct client {
    descriptor connection;
    subject service;
    std::string asked;
    steady::time_point until;
  };

  std::mutex lock; // guards `services`; the thread alone has the clients
  std::map<subject, service> services;
  std::list<client> clients;
  descriptor wake{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  bool ending = false;
  std::thread thread; // from the first port on

  void call() const {
    std::uint64_t one = 1;
    (void)!write(wake.get(), &one, sizeof(one));
  }

  /// False: it has its answer, or will get none.
  bool serve(client& c) {
    std::array<char, 1024> bytes{};
    auto n = recv(c.connection.get(), bytes.data(), bytes.size(), 0);
    if (n < 0)
      return errno == EAGAIN || errno == EINTR;
    c.asked.append(bytes.data(), static_cast<std::size_t>(n));
    if (n == 0 || c.asked.size() > longest_request)
      return false;
    if (c.asked.find("\r\n\r\n") == std::string::npos)
      return true;
    std::lock_guard guard{lock};
    if (auto at = services.find(c.service); at != services.end()) {
      auto text = answer(c.service.first, at->second.now.endpoints);
      (void)!send(c.connection.get(), text.data(), text.size(), MSG_NOSIGNAL);
    }
    return false;
  }

  void accept_all(int listener, const subject& of) {
    for (;;) {
      descriptor made{accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK)};
      if (made.get() < 0)
        return;
      if (clients.size() < most_clients)
        clients.push_back({std::move(made), of, {}, steady::now() + patience});
    }
  }

  bool turn() {
    std::vector<pollfd> all{{.fd = wake.get(), .events = POLLIN, .revents = 0}};
    std::vector<subject> names;
    {
      std::lock_guard guard{lock};
      if (ending)
        return false;
      for (const auto& [name, s] : services) {
        all.push_back({.fd = s.listener.get(), .events = POLLIN, .revents = 0});
        names.push_back(name);
      }
    }
    for (const auto& c : clients)
      all.push_back({.fd = c.connection.get(), .events = POLLIN, .revents = 0});
    poll(all.data(), all.size(), clients.empty() ? -1 : 1000);
    std::uint64_t calls = 0;
    (void)!read(wake.get(), &calls, sizeof(calls));
    auto next = all.begin() + 1 + static_cast<std::ptrdiff_t>(names.size());
    for (auto c = clients.begin(); c != clients.end(); ++next)
      if (steady::now() > c->until || (next->revents != 0 && !serve(*c)))
        c = clients.erase(c);
      else
        ++c;
    std::lock_guard guard{lock};
    for (std::size_t i = 0; i < names.size(); ++i)
      if (auto at = services.find(names[i]); at != services.end() && all[i + 1].revents != 0)
        accept_all(at->second.listener.get(), names[i]);
    return true;
  }
};

health_server::health_server() : state_(std::make_unique<state>()) {}

health_server::~health_server() {
  if (!state_->thread.joinable())
    return;
  {
    std::lock_guard guard{state_->lock};
    state_->ending = true;
  }
  state_->call();
  state_->thread.join();
}

result<void> health_server::set(const subject& of, health_port now) {
  auto& s = *state_;
  std::lock_guard guard{s.lock};
  auto at = s.services.find(of);
  if (at != s.services.end() && at->second.now.port == now.port) {
    at->second.now = now;
    return {};
  }
  if (at != s.services.end()) {
    shutdown(at->second.listener.get(), SHUT_RDWR); // closing alone waits for the thread's poll
    s.services.erase(at);
  }
  s.call();
  if (now.port == 0)
    return {};
  OR_RETURN(auto listener, listen_at(of.second, now.port));
  s.services.emplace(of, state::service{std::move(listener), now});
  if (!s.thread.joinable())
    s.thread = std::thread{[&s] {
      while (s.turn()) {
      }
    }};
  return {};
}

} // namespace troupe::netd

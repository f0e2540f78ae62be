#include "actors/main/address/search.hpp"

#include "actors/main/address/rounds.hpp"
#include "config/pki/tls.hpp"

#include <algorithm>
#include <memory>
#include <netdb.h>
#include <poll.h>
#include <set>
#include <unistd.h>

namespace troupe::address {
namespace {

constexpr duration connect_within = 1s;
constexpr duration handshake_within = 2s;

bool is_ready(int fd, short events, duration until, const std::stop_token& stop) {
  pollfd wanted{.fd = fd, .events = events, .revents = 0};
  while (poll(&wanted, 1, 50) <= 0)
    if (stop.stop_requested() || uptime() >= until)
      return false;
  return true;
}

result<pki::identity> greet(int fd, const addrinfo& to, const pki::tls_context& tls,
                            const std::stop_token& stop) {
  const failure silent{.reason = reason::unavailable, .message = "nobody answers"};
  if (connect(fd, to.ai_addr, to.ai_addrlen) != 0 && errno != EINPROGRESS)
    return system_failure("connect", errno);
  if (!is_ready(fd, POLLOUT, uptime() + connect_within, stop))
    return silent;
  int error = 0;
  socklen_t size = sizeof error;
  if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error != 0)
    return system_failure("connect", error);
  auto session = pki::tls_session::connect(tls, fd, "");
  auto until = uptime() + handshake_within;
  for (auto step = session.handshake(); step != pki::tls_step::done; step = session.handshake()) {
    if (step == pki::tls_step::failed || step == pki::tls_step::closed)
      return failure{.reason = reason::forbidden,
                     .message = "what answers has no valid certificate of this cluster ("
                                + session.error().message + ")"};
    if (!is_ready(fd, step == pki::tls_step::want_read ? POLLIN : POLLOUT, until, stop))
      return silent;
  }
  return session.peer().value_or(pki::identity{});
}

} // namespace

result<pki::identity> server_at(const place& at, const std::string& ca_pem,
                                const std::stop_token& stop) {
  pki::tls_options trust;
  trust.ca_pem = ca_pem;
  OR_RETURN(auto tls, pki::tls_context::client(trust));
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (int rc = getaddrinfo(at.host.c_str(), std::to_string(at.port).c_str(), &hints, &found))
    return failure{.reason = reason::not_found, .message = gai_strerror(rc)};
  std::unique_ptr<addrinfo, void (*)(addrinfo*)> all{found, freeaddrinfo};
  for (;; found = found->ai_next) {
    int fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    auto out = greet(fd, *found, tls, stop);
    close(fd);
    if (out || !found->ai_next)
      return out;
  }
}

result<std::string> master_at(const place& at, const std::string& ca_pem,
                              const std::stop_token& stop) {
  OR_RETURN(auto who, server_at(at, ca_pem, stop));
  auto any = pki::master_subject("").who;
  if (!who.name.starts_with(any.name) || std::ranges::count(who.groups, any.groups.front()) == 0)
    return failure{.reason = reason::forbidden, .message = "that is not a master's link port"};
  return who.name.substr(any.name.size());
}

std::vector<place> places_to_try(const std::vector<settings::peer>& masters,
                                 const std::vector<std::string>& hosts) {
  std::vector<place> out;
  auto add = [&](const place& at) {
    if (!at.host.empty() && std::ranges::count(out, at) == 0)
      out.push_back(at);
  };
  std::set<std::uint16_t> ports;
  for (const auto& m : masters)
    if (auto at = place_of(m.address)) {
      add(*at);
      ports.insert(at->port);
    }
  for (const auto& host : hosts)
    for (auto port : ports)
      add({host, port});
  return out;
}

void search(const std::vector<place>& places, const std::string& ca_pem,
            const std::stop_token& stop, const std::function<bool(const settings::peer&)>& found) {
  std::set<std::string> told;
  for (const auto& at : places) {
    if (stop.stop_requested())
      return;
    auto name = master_at(at, ca_pem, stop);
    if (name && told.insert(*name).second && !found({*name, text_of(at)}))
      return;
  }
}

} // namespace troupe::address

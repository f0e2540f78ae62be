#include "actors/kubelet/server/backends.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::kubelet {
namespace {

std::string_view next_part(std::string_view& of) {
  auto end = std::min(of.find_first_of("/?"), of.size());
  auto out = of.substr(0, end);
  of.remove_prefix(end);
  return out;
}

bool take_slash(std::string_view& from) {
  auto there = from.starts_with('/');
  from.remove_prefix(there ? 1 : 0);
  return there;
}

} // namespace

result<backend_request> parse_backend_request(std::string_view target) {
  constexpr std::string_view start = "/proxy/";
  failure wrong{.reason = reason::not_found,
                .message = "requests are passed on at /proxy/SCHEME/ADDRESS/PORT/PATH"};
  if (!target.starts_with(start))
    return wrong;
  target.remove_prefix(start.size());
  backend_request out;
  out.to.scheme = next_part(target);
  auto whole = take_slash(target);
  out.to.address = next_part(target);
  whole = take_slash(target) && whole;
  auto port = next_part(target);
  auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), out.to.port);
  auto number = error == std::errc{} && end == port.data() + port.size() && out.to.port != 0;
  if (!whole || !number || out.to.address.empty()
      || (out.to.scheme != "http" && out.to.scheme != "https" && out.to.scheme != "tcp"))
    return wrong;
  out.target = (target.starts_with('/') ? "" : "/") + std::string{target};
  return out;
}

const std::shared_ptr<io::threads>& backend_clients::threads() {
  if (!threads_)
    threads_ = std::make_shared<io::threads>(1);
  return threads_;
}

result<std::shared_ptr<http::client>> backend_clients::to(const backend& at, duration now) {
  if (known_.size() >= many)
    std::erase_if(known_, [now](const auto& one) {
      return now - one.second.used > unused && one.second.by->open_connections() == 0;
    });
  auto& found = known_[at];
  found.used = now;
  if (found.by)
    return found.by;
  std::optional<pki::tls_context> tls;
  if (at.scheme == "https") {
    auto made = pki::tls_context::client(
      {.certificate_pem = {}, .key_pem = {}, .ca_pem = {}, .check = pki::peer_check::none});
    if (!made) {
      known_.erase(at);
      return made.error();
    }
    tls = std::move(*made);
  }
  found.by = std::make_shared<http::client>(
    http::client_settings{.host = at.address, .port = at.port}, std::move(tls), threads());
  return found.by;
}

} // namespace troupe::kubelet

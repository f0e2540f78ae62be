// What runs on this node and answers HTTP, as the API server has requests passed on to it:
// /proxy/SCHEME/ADDRESS/PORT/PATH.
#pragma once

#include "actors/api/http/client.hpp"
#include "config/base/result.hpp"

#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace troupe::kubelet {

struct backend {
  std::string scheme; // http, https, or tcp for a tunnel
  std::string address;
  std::uint16_t port = 0;
  auto operator<=>(const backend&) const = default;
};
struct backend_request {
  backend to;
  std::string target; // path and query as they were sent
  bool operator==(const backend_request&) const = default;
};
/// Fails with not_found.
result<backend_request> parse_backend_request(std::string_view target);

/// Connections by backend. Those that nobody used for a while go when there are many: addresses of
/// pods come and go.
class backend_clients {
public:
  /// Whose certificate is not looked at: it names no address.
  result<std::shared_ptr<http::client>> to(const backend& at, duration now);
  /// Where their connections and tunnels live.
  const std::shared_ptr<io::threads>& threads();
  std::size_t size() const { return known_.size(); }

  static constexpr std::size_t many = 64;
  static constexpr duration unused = 5min;

private:
  struct entry {
    std::shared_ptr<http::client> by;
    duration used{};
  };
  std::shared_ptr<io::threads> threads_;
  std::map<backend, entry> known_;
};

} // namespace troupe::kubelet

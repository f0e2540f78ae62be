// Which endpoint the proxy tries for a client. Pure.
#pragma once

#include "netd/proxy/userspace/orders.hpp"

#include <optional>

namespace troupe::netd::userspace {

struct peer {
  ip_range address;
  std::uint16_t port = 0;
  auto operator<=>(const peer&) const = default;
};

/// A connection, or a UDP session.
struct flow {
  protocol over = protocol::tcp;
  peer client;
  peer to; // as the client wrote it
  bool operator==(const flow&) const = default;
};

/// Times are since any fixed moment.
class backends {
public:
  /// An endpoint that has failed is tried last for so long.
  static constexpr duration suspicion = 5s;
  static constexpr std::size_t most_remembered = 65'536; // clients with affinity

  /// `pods`: of the whole cluster.
  explicit backends(const ip_range& pods) : pods_(pods), shadow_(shadow_of(pods)) {}

  void change(const way_change& c);

  struct choice {
    peer endpoint;
    std::optional<ip_range> from; // the client's shadow; nothing: any address of this node
  };
  /// None of `tried`. Nothing: there is no other, or no such way.
  ///
  /// TCP takes turns. With affinity, and for UDP, the first choice is by a hash of the client, so
  /// that the next proxy makes the same.
  std::optional<choice> pick(const flow& f, const std::vector<peer>& tried, duration now);
  void succeeded(const flow& f, const peer& endpoint, duration now);
  void failed(const peer& endpoint, duration now) { suspects_[endpoint] = now + suspicion; }
  bool leads_to(const flow& f, const peer& endpoint);
  /// Frees what has expired.
  void sweep(duration now);

private:
  struct served {
    std::vector<peer> endpoints; // sorted
    bool masquerade = false;
    std::uint32_t sticky_seconds = 0;
    std::size_t turn = 0;
  };
  struct memory {
    peer endpoint;
    duration until{};
  };

  served* way_of(const flow& f);
  std::optional<peer> choose(served& way, const flow& f, const std::vector<peer>& tried,
                             duration now);

  ip_range pods_;
  ip_range shadow_;
  std::map<std::pair<protocol, peer>, served> ways_; // a node port has the address 0.0.0.0
  std::map<peer, duration> suspects_;                // until
  std::map<std::tuple<protocol, peer, ip_range>, memory> clients_;
};

} // namespace troupe::netd::userspace

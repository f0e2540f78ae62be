// The driver of a master's calls to webhooks and aggregated APIs: connections that stay open, by
// route, on one thread of their own that begins with the first call.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/api/outbound/route.hpp"

#include <map>
#include <mutex>

namespace troupe::outbound {

/// What a master shows and trusts. Asked from any thread, for each new server.
struct credentials {
  std::function<pki::credential()> to_kubelets;
  std::function<pki::credential()> front_proxy;
  std::string cluster_ca; // PEM
  std::function<result<std::string>()> machine_authorities;
};

/// Thread-safe, but not to be used from within its own callbacks.
class clients {
public:
  explicit clients(credentials with) : with_(std::move(with)) {}
  clients(const clients&) = delete;
  clients& operator=(const clients&) = delete;
  ~clients() { close(); }

  /// For immediate use. Fails with unavailable for a CA bundle that is none, and after close().
  result<std::shared_ptr<http::client>> to(const route& where);
  /// Sets the Host field and calls `then` once, from any thread. No redirect is followed.
  void send(const route& where, http::request what, duration within, http::client::done then);
  /// A certificate has its successor: later calls make new connections.
  void renew();
  /// What is under way fails; no callback comes afterwards.
  void close();

private:
  struct entry {
    std::unique_ptr<http::client> kubelet; // of its tunnels; null: it needs none
    std::unique_ptr<http::client> server;
    std::chrono::steady_clock::time_point used;
  };
  result<std::shared_ptr<entry>> make(const route& where);
  result<pki::tls_context> trust_for(const route& where) const;

  credentials with_;
  std::mutex lock_;
  std::shared_ptr<io::threads> threads_;
  std::map<std::string, std::shared_ptr<entry>> known_;
  std::uint64_t renewals_ = 0;
  bool closed_ = false;
};

} // namespace troupe::outbound

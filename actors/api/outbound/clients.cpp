#include "actors/api/outbound/clients.hpp"

#include "actors/api/http/splice.hpp"
#include "config/codec/base64.hpp"
#include "config/codec/json.hpp"

#include <openssl/ssl.h>

namespace troupe::outbound {
namespace {

// Of one path of one server: what hangs there holds up no other.
constexpr std::size_t webhook_connections = 128;
constexpr std::size_t api_connections = 1000; // each watch is one
constexpr std::size_t largest_api_answer = 32U << 20; // bytes: OpenAPI, and lists without pages
constexpr std::size_t most_waiting = 512;
constexpr duration forgotten_after = 2min;

void show(pki::tls_options& in, const pki::credential& own) {
  in.certificate_pem = own.cert.to_pem();
  in.key_pem = own.secret.private_pem();
}

std::string key_of(const route& r, std::uint64_t renewals) {
  return r.host + ' ' + std::to_string(r.port) + ' ' + r.kubelet + ' '
         + std::to_string(r.kubelet_port) + ' ' + r.server_name + ' ' + r.path
         + (r.unverified ? " any " : " ca ") + (r.as_proxy ? "proxy " : "plain ")
         + std::to_string(renewals) + ' ' + r.ca_bundle;
}

} // namespace

result<pki::tls_context> clients::trust_for(const route& where) const {
  pki::tls_options tls;
  if (where.unverified) {
    tls.check = pki::peer_check::none;
  } else if (where.ca_bundle.empty()) {
    OR_RETURN(tls.ca_pem, with_.machine_authorities());
  } else {
    tls.ca_pem = codec::from_base64(where.ca_bundle).value_or("");
  }
  if (where.as_proxy)
    show(tls, with_.front_proxy());
  OR_RETURN(auto out, pki::tls_context::client(tls));
  // a bundle may hold an intermediate authority, or the server's own certificate
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(out.native()), X509_V_FLAG_PARTIAL_CHAIN);
  return out;
}

result<std::shared_ptr<clients::entry>> clients::make(const route& where) {
  auto tls = trust_for(where);
  if (!tls)
    return failure{.reason = reason::unavailable,
                   .message = "unable to load root certificates: " + tls.error().message};
  if (!threads_)
    threads_ = std::make_shared<io::threads>(1);
  auto out = std::make_shared<entry>();
  http::client_settings set{
    .host = where.host,
    .port = where.port,
    .server_name = where.server_name,
    .max_connections = where.as_proxy ? api_connections : webhook_connections,
    .max_waiting = most_waiting,
    .max_answer = where.as_proxy ? largest_api_answer : codec::max_body_bytes};
  if (!where.kubelet.empty()) {
    pki::tls_options own{.ca_pem = with_.cluster_ca};
    show(own, with_.to_kubelets());
    OR_RETURN(auto to_node, pki::tls_context::client(own));
    out->kubelet = std::make_unique<http::client>(
      http::client_settings{
        .host = where.kubelet, .port = where.kubelet_port, .max_connections = api_connections},
      std::move(to_node), threads_);
    set.dial = [on = threads_.get(), node = out->kubelet.get(),
                target = "/proxy/tcp/" + where.host + "/" + std::to_string(where.port)](
                 http::dialled then) { http::open_tunnel(*on, *node, target, std::move(then)); };
  }
  out->server = std::make_unique<http::client>(std::move(set), std::move(*tls), threads_);
  return out;
}

result<std::shared_ptr<http::client>> clients::to(const route& where) {
  const std::lock_guard guard{lock_};
  if (closed_)
    return failure{.reason = reason::unavailable, .message = "this master is stopping"};
  auto now = std::chrono::steady_clock::now();
  auto key = key_of(where, renewals_);
  auto found = known_.find(key);
  if (found == known_.end()) {
    std::erase_if(known_, [now](const auto& one) {
      return now - one.second->used > forgotten_after
             && one.second->server->open_connections() == 0;
    });
    OR_RETURN(auto made, make(where));
    found = known_.emplace(std::move(key), std::move(made)).first;
  }
  found->second->used = now;
  return std::shared_ptr<http::client>{found->second, found->second->server.get()};
}

void clients::send(const route& where, http::request what, duration within,
                   http::client::done then) {
  auto server = to(where);
  if (!server)
    return then(server.error());
  what.fields.add("Host", where.authority);
  (*server)->send(std::move(what), within, std::move(then));
}

void clients::renew() {
  const std::lock_guard guard{lock_};
  ++renewals_;
}

void clients::close() {
  const std::lock_guard guard{lock_};
  closed_ = true;
  known_.clear();
  threads_ = nullptr;
}

} // namespace troupe::outbound

#include "actors/main/master/observers.hpp"

#include "actors/api/front/webhook.hpp"
#include "actors/api/http/client.hpp"
#include "actors/main/master/https_get.hpp"
#include "config/base/encoding.hpp"
#include "config/kubeconfig/webhook.hpp"
#include "config/pki/files.hpp"

#include <iostream>

namespace troupe::program {
namespace {

constexpr std::uint64_t megabyte = 1U << 20;
constexpr std::size_t most_waiting_events = 10'000;
constexpr duration webhook_deadline = 30s;

result<std::shared_ptr<audit::lines>> open_log(const settings::master& with,
                                               const std::string& path) {
  auto own = path == "-" || path.starts_with('/') ? path : with.data_dir + "/" + path;
  return audit::lines::open({.path = own,
                             .max_bytes = with.audit_max_size * megabyte,
                             .max_backups = with.audit_max_backup,
                             .max_age = std::chrono::hours{24} * with.audit_max_age});
}

using poster = decltype(front::webhook_settings::post);

/// POST to the server of a kubeconfig, as its user.
result<poster> poster_of(const std::string& file) {
  OR_RETURN(auto hook, kubeconfig::load_webhook(file));
  for (const auto& field : hook.ignored)
    std::cerr << "troupe: " << file << ": " << field
              << " has no effect; the webhook is called directly, with `token` or a client "
                 "certificate"
              << std::endl;
  const auto& access = hook.by;
  OR_RETURN(auto at, kubeconfig::parse_server(access.server));
  std::optional<pki::tls_context> tls;
  if (at.tls) {
    auto bundle = access.ca_pem;
    if (bundle.empty() && !access.insecure) {
      OR_RETURN(bundle, read_ca_bundle());
    }
    OR_RETURN(tls, pki::tls_context::client(
                     {.certificate_pem = access.certificate_pem,
                      .key_pem = access.key_pem,
                      .ca_pem = bundle,
                      .check = access.insecure ? pki::peer_check::none : pki::peer_check::required,
                      .alpn = {"http/1.1"}}));
  }
  auto by = std::make_shared<http::client>(
    http::client_settings{
      .host = at.host, .port = at.port, .server_name = access.server_name, .max_connections = 1},
    std::move(tls));
  http::request what{.method = "POST",
                     .target = at.path.empty() ? "/" : at.path,
                     .fields = {{"Content-Type", "application/json"}},
                     .body = {},
                     .from = {}};
  if (!access.token.empty())
    what.fields.add("Authorization", "Bearer " + access.token);
  return poster{[by, what](std::string body, std::function<void(result<int>)> then) {
    auto asks = what;
    asks.body = std::move(body);
    by->send(std::move(asks), webhook_deadline, [then = std::move(then)](result<http::response> r) {
      then(r ? result<int>{r->code} : result<int>{r.error()});
    });
  }};
}

} // namespace

result<front::observers_ptr> make_observers(const settings::master& with) {
  auto out = std::make_shared<front::observers>();
  if (!with.audit_log.empty() || !with.audit_webhook.empty()) {
    std::string file{audit::standard_policy};
    if (!with.audit_policy.empty()) {
      OR_RETURN(file, pki::read_file(with.audit_policy));
    }
    OR_RETURN(auto policy, read_text(with.audit_policy, file, audit::policy::read));
    out->policy = std::make_shared<const audit::policy>(std::move(policy));
  }
  if (!with.audit_log.empty()) {
    OR_RETURN(out->log, open_log(with, with.audit_log));
  }
  if (!with.audit_webhook.empty())
    out->webhook = std::make_shared<audit::backlog>(most_waiting_events);
  if (!with.access_log.empty()) {
    OR_RETURN(out->access, open_log(with, with.access_log));
    out->access_every = with.access_every;
  }
  return front::observers_ptr{std::move(out)};
}

result<std::vector<kernel::child>> audit_senders(const settings::master& with,
                                                 const front::observers& looking_on,
                                                 kernel::stable_slot slot) {
  std::vector<kernel::child> out;
  if (!looking_on.webhook)
    return out;
  front::webhook_settings set;
  set.wait = with.audit_webhook_wait;
  set.from = looking_on.webhook;
  OR_RETURN(set.post, poster_of(with.audit_webhook));
  out.push_back({.name = "audit-webhook",
                 .spawn = [set](const kernel::place& at) { return front::spawn_webhook(at, set); },
                 .slot = std::move(slot)});
  return out;
}

} // namespace troupe::program

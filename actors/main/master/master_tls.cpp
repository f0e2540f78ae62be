// A master's HTTPS ports, and the renewal of certificates.
#include "actors/api/http/mapping.hpp"
#include "actors/main/master/master_process.hpp"
#include "actors/main/master/renewal/plan.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <set>

namespace troupe::program {

/// Signs the nodes' next certificates.
kernel::child master::renewer() {
  renewal::renewer_dependencies d{.ca = secrets_.shared.ca,
                                  .life = with_.certificate_duration,
                                  .taken = [board = masters_, net = with_.net] {
                                    std::set<std::string> out{settings::first_service_address(net)};
                                    for (const auto& m : board->get().all)
                                      out.insert(host_of(m.address));
                                    return out;
                                  }};
  d.skew = [seams = host_.seams()] { return seams.skew(); };
  return {.name = "renewer",
          .spawn = [d](const kernel::place& at) { return renewal::spawn_renewer(at, d); },
          .slot = renewer_.slot()};
}

/// Signs its own ones.
kernel::child master::keeper() {
  auto issue = [shared = secrets_.shared, life = with_.certificate_duration, seams = host_.seams()](
                 const std::string& name, const pki::credential& old, instant now) {
    const auto& by = name == "front-proxy-client" ? shared.front_proxy_ca : shared.ca;
    return by.issue(old.cert.about(), now - seams.skew(), life); // TLS goes by the machine's clock
  };
  renewal::keeper_dependencies d{
    .kept = certificates_,
    .dir = pki_dir_of(with_),
    .files = reader_,
    .ca = secrets_.shared.ca.cert(),
    .issue = issue,
    .use = [this](const std::string& name, const pki::credential& now) { use(name, now); }};
  return {.name = "certificates",
          .spawn = [d](const kernel::place& at) { return renewal::spawn_keeper(at, d); }};
}

/// New connections get it; those that stand keep theirs.
void master::use(const std::string& name, const pki::credential& now) {
  clients_->renew();
  if (name == "apiserver") {
    auto tls = serving(now);
    if (!tls)
      return;
    if (console_)
      console_->reload(*tls);
    https_->reload(std::move(*tls));
  } else if (name == "peer") {
    peer_->set(now);
    kubelets_.renew();
  }
}

result<pki::tls_context> master::serving(const pki::credential& own) const {
  auto given = [this](const char* name, std::string otherwise) { // commands/kube_apiserver.cpp
    return pki::read_file(pki_dir_of(with_) + "/given-" + name).value_or(std::move(otherwise));
  };
  return pki::tls_context::server(
    {.certificate_pem = given("serving.crt", own.cert.to_pem()),
     .key_pem = given("serving.key", own.secret.private_pem()),
     .ca_pem = ca_of(secrets_) + secrets_.proxy_ca.to_pem() + given("client-ca.crt", {}),
     .check = pki::peer_check::optional,
     .alpn = {"http/1.1"}});
}

result<void> master::start_https() {
  OR_RETURN(auto tls, serving(secrets_.own.serving));
  http::server_settings s;
  s.listen = {{.address = with_.bind_address, .port = with_.api_port}};
  s.threads = with_.io_threads;
  s.proxy_ca = secrets_.proxy_ca;
  s.max_connections = with_.max_connections;
  // beside those that are served, the ones that wait their turn: their queues are what bounds them
  s.max_in_flight = 4 * (std::size_t{with_.max_requests} + with_.max_mutating);
  auto front = front_.handle();
  OR_RETURN(https_, http::server::start(s, tls, [front](http::request what, http::responder to) {
              kernel::tell(front, front::arrived{std::make_shared<http::request>(std::move(what)),
                                                 std::move(to)});
            }));
  return {};
}

/// The pages below /troupe/ at a port of their own: it can be opened to people who get no further.
result<void> master::start_console() {
  if (with_.console_port == 0)
    return {};
  OR_RETURN(auto tls, serving(secrets_.own.serving));
  http::server_settings s;
  s.listen = {{.address = with_.bind_address, .port = with_.console_port}};
  s.threads = 1;
  s.proxy_ca = secrets_.proxy_ca;
  auto front = front_.handle();
  OR_RETURN(console_, http::server::start(s, tls, [front](http::request what, http::responder to) {
              if (!what.target.starts_with("/troupe/"))
                return to.answer(http::failure_response(
                  {.reason = reason::not_found, .message = "this port serves /troupe/ only"}));
              kernel::tell(front, front::arrived{std::make_shared<http::request>(std::move(what)),
                                                 std::move(to)});
            }));
  return {};
}

void master::stop_https() {
  if (console_)
    console_->stop(1s);
  https_->stop(1s);
  clients_->close();
}

} // namespace troupe::program

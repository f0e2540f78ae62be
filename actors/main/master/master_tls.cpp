// A master's HTTPS ports, and the renewal of certificates.
#include "actors/api/http/mapping.hpp"
#include "actors/main/master/master_process.hpp"
#include "actors/main/master/renewal/plan.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <set>

namespace troupe::program {

std::map<std::string, std::string> master::reserved_addresses() const {
  std::map<std::string, std::string> out{{settings::first_service_address(with_.net), ""},
                                         {with_.virtual_ip, ""}};
  for (const auto& m : masters_->get().all)
    out.emplace(host_of(m.address), m.name);
  return out;
}

/// Signs the next certificates of nodes that are linked.
kernel::child master::renewer() {
  renewal::renewer_dependencies d{
    .ca = secrets_.shared.ca, .life = with_.certificate_duration, .taken = [this] {
      std::set<std::string> out;
      for (const auto& [address, holder] : reserved_addresses())
        out.insert(address);
      return out;
    }};
  d.skew = [seams = host_.seams()] { return seams.skew(); };
  return {.name = "renewer",
          .spawn = [d](const kernel::place& at) { return renewal::spawn_renewer(at, d); },
          .slot = renewer_.slot()};
}

/// And of those that are not.
kernel::child master::registrar() {
  const renewal::registrar_dependencies d{.api = wires_.api.front(),
                                          .ca = secrets_.shared.ca,
                                          .life = with_.certificate_duration,
                                          .reserved = [this] { return reserved_addresses(); }};
  return {.name = "registrar",
          .spawn = [d](const kernel::place& at) { return renewal::spawn_registrar(at, d); },
          .slot = registrar_.slot()};
}

std::vector<front::page_entry> master::certificate_pages() {
  auto plead = [to = registrar_.handle()](const http::request& what, const api::user&,
                                          const http::responder& back) {
    kernel::tell(to, renewal::pleaded{std::make_shared<const http::request>(what), back});
  };
  auto show = [upkeep = secrets_.upkeep](const http::request&, const api::user&,
                                         const http::responder& back) {
    back.answer(renewal::pem_response(upkeep->authorities()));
  };
  return {{renewal::plea_path, front::page_rights::anybody, front::page_audit::recorded, plead},
          {renewal::authorities_path, front::page_rights::anybody, front::page_audit::none, show}};
}

/// Keeps its own ones.
kernel::child master::keeper() {
  checks_.push_back({"certificates", [upkeep = secrets_.upkeep] { return upkeep->findings(); }});
  const renewal::keeper_dependencies d{
    .kept = certificates_,
    .files = secrets_.upkeep,
    .thread = kernel::make_blocking_pool("certificates", 1),
    .masters = [board = masters_, me = with_.name] { return renewal::apis_of(board->get(), me); },
    .linked = [] { return true; },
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
  s.threads = io_threads_for(with_.io_threads, usable_cores());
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

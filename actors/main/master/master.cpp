#include "actors/main/master/master.hpp"

#include "actors/api/admission/chain.hpp"
#include "actors/api/aggregation/directory.hpp"
#include "actors/api/auth/authorize.hpp"
#include "actors/api/front/front.hpp"
#include "actors/api/front/webhook.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/outbound/clients.hpp"
#include "actors/api/worker/timed_admission.hpp"
#include "actors/console/usher.hpp"
#include "actors/debug/gateway.hpp"
#include "actors/debug/order.hpp"
#include "actors/main/join/door.hpp"
#include "actors/main/master/backups.hpp"
#include "actors/main/master/etcd_store.hpp"
#include "actors/main/master/https_get.hpp"
#include "actors/main/master/kubelet_clients.hpp"
#include "actors/main/master/master_parts.hpp"
#include "actors/main/master/master_secrets.hpp"
#include "actors/main/master/members.hpp"
#include "actors/main/master/observers.hpp"
#include "actors/main/master/renewal/keeper.hpp"
#include "actors/main/master/renewal/plan.hpp"
#include "actors/main/master/status.hpp"
#include "actors/main/master/trace_export.hpp"
#include "actors/main/master/why_page.hpp"
#include "actors/main/process/host_process.hpp"
#include "actors/main/process/pages.hpp"
#include "actors/main/process/trace_of_all.hpp"
#include "actors/main/process/version.hpp"
#include "actors/storage/open.hpp"
#include "actors/usage/gatherer.hpp"
#include "actors/usage/resources.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"
#include "runtime/host/memory.hpp"
#include "runtime/host/open_files.hpp"

#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>

namespace troupe::program {
namespace {

/// Written when the cluster has removed this master: the others may not speak to it any more, and
/// its next start could not find out.
std::string removal_file(const settings::master& with) { return with.data_dir + "/removed"; }

void note_removal(const settings::master& with) {
  auto written =
    pki::write_file(removal_file(with), "by troupe member remove\n", pki::secrecy::open);
  if (!written) // then the next start asks the others again
    std::cerr << "troupe: " << written.error().message << std::endl;
}

constexpr duration last_events_within = 3s;

/// For the answer to `what`, or until it is too late.
template <class A, class Handle, class Q>
void wait_for(caf::scoped_actor& self, const Handle& whom, const Q& what, duration within) {
  self->request(whom, std::chrono::duration_cast<std::chrono::milliseconds>(within), what)
    .receive([](const A&) {}, [](const caf::error&) {});
}

/// A master that is being assembled; lives until the program ends.
class master {
public:
  master(const settings::master& with, secrets s)
      : with_(with)
      , secrets_(std::move(s))
      , host_({.who = {with.name, kernel::role::master},
               .actor_threads = with.actor_threads,
               .trace_bytes = with.trace_bytes,
               .trace = trace_options(with.data_dir, with.trace_retention, with.trace_size,
                                      with.store_reserve),
               .link = with.link,
               .credential = secrets_.own.peer,
               .newest = peer_,
               .ca_pem = ca_of(secrets_)})
      , wires_(host_.process())
      , front_(host_.process())
      , audit_(host_.process())
      , door_(host_.process())
      , usher_(host_.process())
      , renewer_(host_.process())
      , members_(host_.process())
      , backups_(host_.process())
      , trace_(host_.process())
      , masters_(make_masters_board(with)) {}

  result<int> run();

private:
  result<kernel::tree> tree();
  kernel::child front();
  kernel::child gatherer();
  kernel::child door();
  kernel::child usher();
  kernel::child renewer();
  kernel::child keeper();
  result<pki::tls_context> serving(const pki::credential& own) const;
  void use(const std::string& name, const pki::credential& now);
  kernel::child members();
  kernel::child backups();
  void add_debugger(kernel::tree& to);
  std::vector<front::page_entry> pages();
  trace_of_all_dependencies trace_everywhere();
  std::vector<join::known_member> known_members();
  result<void> start_https();
  result<void> start_console();
  void stop_https();
  void leave(caf::actor_system& system);
  master_status status() const;

  settings::master with_;
  secrets secrets_;
  std::shared_ptr<board<std::optional<pki::credential>>> peer_ =
    std::make_shared<board<std::optional<pki::credential>>>();
  renewal::certificates_ptr certificates_ = std::make_shared<renewal::certificates_board>(
    renewal::certificates{{"apiserver", secrets_.own.serving},
                          {"peer", secrets_.own.peer},
                          {"front-proxy-client", secrets_.shared.front_proxy}});
  std::shared_ptr<etcd::cluster> etcd_; // ends after all actors
  host_process host_;
  master_wires wires_;
  kernel::stable<front::front_actor> front_;
  kernel::stable<front::webhook_actor> audit_;
  kernel::stable<join::door_actor> door_;
  kernel::stable<console::usher_actor> usher_;
  kernel::stable<renewal::renewer_actor> renewer_;
  kernel::stable<members_page_actor> members_;
  kernel::stable<debug::gateway_actor> debug_{host_.process()};
  kernel::stable<backup_page_actor> backups_;
  kernel::stable<trace_reader_actor> trace_;
  std::shared_ptr<kernel::blocking_pool> reader_ = kernel::make_blocking_pool("reader", 1);
  masters_board_ptr masters_;
  std::shared_ptr<storage::health_board> health_ = std::make_shared<storage::health_board>();
  schema::catalog_ptr catalog_ = schema::built_in();
  std::shared_ptr<pipeline::served_kinds> kinds_ =
    std::make_shared<pipeline::served_kinds>(catalog_);
  std::shared_ptr<leadership_note> leadership_ = std::make_shared<leadership_note>();
  kubelet_clients kubelets_{secrets_.own.peer, peer_, ca_of(secrets_)};
  std::shared_ptr<outbound::clients> clients_ =
    std::make_shared<outbound::clients>(outbound::credentials{
      .to_kubelets = [all = certificates_] { return all->get().at("peer"); },
      .front_proxy = [all = certificates_] { return all->get().at("front-proxy-client"); },
      .cluster_ca = ca_of(secrets_),
      .machine_authorities = [] { return read_ca_bundle({}); }});
  std::shared_ptr<aggregation::directory> aggregated_ = std::make_shared<aggregation::directory>();
  std::shared_ptr<fairness::board> flows_ = std::make_shared<fairness::board>();
  std::shared_ptr<meters::access> meters_ = std::make_shared<meters::access>();
  front::observers_ptr observers_ = std::make_shared<front::observers>();
  std::unique_ptr<http::server> https_;
  std::unique_ptr<http::server> console_; // null: no port of its own
};

master_status master::status() const {
  return {.leadership = leadership_->get(),
          .masters = masters_->get(),
          .store = health_->get(),
          .certificates = certificates_->get()};
}

trace_of_all_dependencies master::trace_everywhere() {
  auto linked = [this] {
    std::vector<std::string> out{with_.name};
    for (const auto& l : host_.links().status())
      if (l.up)
        out.push_back(l.peer.name);
    return out;
  };
  auto reader = [this](const std::string& of) {
    return of == with_.name ? trace_.handle()
                            : host_.links().import <trace_reader_actor>(of, trace_portal);
  };
  return {.process = host_.process(),
          .linked = linked,
          .reader = reader,
          .api = wires_.api.front().handle(),
          .kinds = [kinds = kinds_] { return kinds->newest(); }};
}

std::vector<front::page_entry> master::pages() {
  auto knock = [door = door_.handle()](const http::request& what, const api::user&,
                                       const http::responder& to) {
    kernel::tell(door, join::knocked{std::make_shared<const http::request>(what), to});
  };
  auto out = process_pages(
    host_.process(), host_.archive(),
    [this](nlohmann::json& to) { add_status(to, with_, status(), host_.links()); },
    [this] { return metrics_of(status()) + flows_->text() + meters_->text() + observers_->text(); },
    [d = trace_everywhere()](const http::request& what, const api::user& who) {
      return trace_of_all(d, what, who);
    });
  out.insert(out.begin(), {.prefix = join::path, .anonymous = true, .serve = knock});
  out.insert(out.begin(), why_page(trace_everywhere()));
  auto debug = [gateway = debug_.handle()](const http::request& what, const api::user&,
                                           const http::responder& to) {
    kernel::tell(gateway, debug::requested{std::make_shared<const http::request>(what), to});
  };
  for (auto prefix : {debug::actors_path, debug::debug_prefix})
    out.insert(out.begin(), {.prefix = std::string{prefix}, .anonymous = false, .serve = debug});
  auto of_console = console::pages(usher_.handle());
  out.insert(out.begin(), of_console.begin(), of_console.end());
  auto of_members = members_pages(members_.handle());
  out.insert(out.begin(), of_members.begin(), of_members.end());
  out.insert(out.begin(), backup_page(backups_.handle()));
  return out;
}

std::vector<join::known_member> master::known_members() {
  std::map<std::string, join::known_member> out;
  auto known = masters_->get();
  for (const auto& name : known.voters)
    out[name].voter = true;
  out[with_.name].linked = true;
  for (const auto& l : host_.links().status())
    out[l.peer.name].linked |= l.up;
  std::vector<join::known_member> list;
  for (auto& [name, m] : out) {
    m.name = name;
    list.push_back(m);
  }
  return list;
}

kernel::child master::door() {
  join::door_dependencies d{.api = wires_.api.front(),
                            .replica =
                              caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address()),
                            .secrets = std::make_shared<const pki::shared_secrets>(secrets_.shared),
                            .life = with_.certificate_duration,
                            .settings_of_masters = settings::shared_with_masters(with_),
                            .settings_of_nodes = settings::shared_with_nodes(with_),
                            .known = [this] { return known_members(); },
                            .masters =
                              [board = masters_] {
                                std::vector<std::string> out;
                                for (const auto& m : board->get().all)
                                  out.push_back(m.name + "=" + m.address);
                                return out;
                              }};
  return {.name = "door",
          .spawn = [d](const kernel::place& at) { return join::spawn_door(at, d); },
          .slot = door_.slot()};
}

kernel::child master::usher() {
  console::usher_dependencies d{.api = wires_.api.front(),
                                .keys = tokens_of(with_, secrets_.shared)};
  return {.name = "usher",
          .spawn = [d](const kernel::place& at) { return console::spawn_usher(at, d); },
          .slot = usher_.slot()};
}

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
  return {.name = "renewer",
          .spawn = [d](const kernel::place& at) { return renewal::spawn_renewer(at, d); },
          .slot = renewer_.slot()};
}

/// Signs its own ones.
kernel::child master::keeper() {
  auto issue = [shared = secrets_.shared, life = with_.certificate_duration](
                 const std::string& name, const pki::credential& old, instant now) {
    const auto& by = name == "front-proxy-client" ? shared.front_proxy_ca : shared.ca;
    return by.issue(old.cert.about(), now, life);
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

kernel::child master::members() {
  auto replica = caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address());
  return {.name = "members",
          .spawn = [replica](const kernel::place& at) { return spawn_members_page(at, replica); },
          .slot = members_.slot()};
}

void master::add_debugger(kernel::tree& to) {
  auto leadership = [note = leadership_] { return note->get(); };
  auto replica = caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address());
  to.children.push_back(debug::gateway_child({&host_.links(), replica, leadership}, debug_));
  to.children.push_back(debug::agent_child(host_.process(), host_.links(), leadership));
}

kernel::child master::backups() {
  backup_dependencies d{.replica = wires_.replica,
                        .reader = reader_,
                        .cluster = with_.cluster,
                        .program = server_version()};
  return {.name = "backups",
          .spawn = [d](const kernel::place& at) { return spawn_backup_page(at, d); },
          .slot = backups_.slot()};
}

kernel::child master::front() {
  front::front_dependencies front{
    .workers = wires_.workers(),
    .replica = wires_.replica,
    .catalog = catalog_,
    .pages = pages(),
    .disk = [health = health_]() -> front::disk_condition {
      auto now = health->get();
      return {.warning = now.why, .ready = !now.behind};
    },
    .kinds = kinds_,
    .request_timeout = with_.request_timeout,
    .observers = observers_,
    .proxies = {.allowed = with_.proxy_names,
                .user = with_.proxy_user,
                .groups = with_.proxy_groups,
                .extra = with_.proxy_extra},
    .kubelet = [this](const std::string& address,
                      std::uint16_t port) { return kubelets_.of(address, port); },
    .clients = clients_,
    .aggregated = aggregated_};
  return {.name = "front",
          .spawn = [front](const kernel::place& at) { return front::spawn_front(at, front); },
          .slot = front_.slot()};
}

/// Serves metrics.k8s.io.
kernel::child master::gatherer() {
  kernel::stable<usage::gatherer_actor> it{host_.process()};
  aggregated_->add({.group = usage::api_group,
                    .version = usage::api_version,
                    .resources = usage::discovery_document(),
                    .serve = [to = it.handle()](api::request what, auto then) {
                      kernel::tell(to, usage::figures_wanted{std::move(what), std::move(then)});
                    }});
  auto reporter = [this](const std::string& node) {
    return host_.links().import <usage::reporter_actor>(node, usage::portal_name);
  };
  usage::gatherer_dependencies d{wires_.api.back(), authz::internal_user("usage"), reporter};
  d.keep = std::min(d.keep, with_.hpa_period / 2); // each round has new figures
  return {.name = "usage",
          .spawn = [d](const kernel::place& at) { return usage::spawn_gatherer(at, d); },
          .slot = it.slot()};
}

result<kernel::tree> master::tree() {
  OR_RETURN(etcd_, open_etcd(with_));
  OR_RETURN(auto keys, sealing_keys(with_));
  api_worker::https_get get;
  if (!with_.oidc_issuer.empty()) {
    OR_RETURN(get, make_https_get(with_.oidc_ca_file));
  }
  OR_RETURN(observers_, make_observers(with_));
  OR_RETURN(auto edge, audit_senders(with_, *observers_, audit_.slot()));
  edge.push_back(usher());
  for (auto& part :
       {front(), door(), members(), backups(), renewer(), keeper(), trace_reader(host_, trace_)})
    edge.push_back(part);
  edge.push_back(gatherer());
  if (!with_.otlp_endpoint.empty())
    edge.push_back(trace_export(with_.otlp_endpoint, host_.archive(), trace_everywhere()));
  OR_RETURN(auto chain, admission::make_chain(with_.enable_admission, with_.disable_admission));
  for (const auto& line : admission::warnings_of(with_.enable_admission, with_.disable_admission))
    std::cerr << "troupe: " << line << std::endl;
  OR_RETURN(auto controllers, control::selection::from(with_.controllers));
  auto timed = api_worker::timed(std::move(chain), meters_);
  storage::opened_store opened;
  opened.keys = keys;
  if (!etcd_) {
    OR_RETURN(opened, storage::open_store({.directory = with_.data_dir + "/store",
                                           .cluster = with_.cluster,
                                           .member = with_.name,
                                           .number = with_.number,
                                           .founders = founders_of(with_),
                                           .keys = keys}));
    if (!opened.damage.empty())
      std::cerr << "troupe: " << opened.damage
                << "; that file is left as it is, and the other masters are asked to take "
                << with_.name << " in again" << std::endl;
  }
  return master_tree(
    host_.process(), host_.links(), wires_,
    {.settings = with_,
     .store = std::move(opened),
     .writer = kernel::make_blocking_pool("log", 1),
     .reader = reader_,
     .catalog = catalog_,
     .version = server_version(),
     .ca_pem = ca_of(secrets_),
     .leadership = leadership_,
     .health = health_,
     .masters = masters_,
     .edge = std::move(edge),
     .removed =
       [this] {
         host_.removed();
         note_removal(with_);
       },
     .trim = runtime::give_back_memory,
     .tokens = tokens_of(with_, secrets_.shared),
     .sign = signer_of(secrets_.shared.ca),
     .authentication = authentication_of(with_, secrets_),
     .controllers = std::move(controllers),
     .get = std::move(get),
     .kinds = kinds_,
     .admission = std::make_shared<const pipeline::admission_chain>(std::move(timed)),
     .counts = meters_,
     .flows = flows_,
     .etcd = etcd_,
     .clients = clients_,
     .aggregated = aggregated_});
}

result<pki::tls_context> master::serving(const pki::credential& own) const {
  auto given = [this](const char* name, std::string otherwise) { // commands/kube_apiserver.cpp
    return pki::read_file(pki_dir_of(with_) + "/given-" + name).value_or(std::move(otherwise));
  };
  return pki::tls_context::server({.certificate_pem = given("serving.crt", own.cert.to_pem()),
                                   .key_pem = given("serving.key", own.secret.private_pem()),
                                   .ca_pem = ca_of(secrets_) + secrets_.proxy_ca.to_pem()
                                             + given("client-ca.crt", {}),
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

/// Another one leads first, then those who wait here get their answers: a stop in order fails no
/// request. What was noted of them is sent last.
void master::leave(caf::actor_system& system) {
  caf::scoped_actor self{system};
  auto replica = caf::actor_cast<storage::leaving_actor>(wires_.replica.slot().address());
  wait_for<storage::handed_over>(self, replica, storage::hand_over{},
                                 2 * with_.election_timeout); // the replica's bound is one
  stop_https();
  if (observers_->webhook)
    wait_for<front::rest_sent>(self, audit_.handle(), front::send_rest{}, last_events_within);
}

result<int> master::run() {
  OR_RETURN(auto t, tree());
  add_debugger(t);
  offer_portals(host_.links(), wires_);
  host_.links().offer(renewal::portal_of(renewer_.handle()));
  host_.links().offer(portal_of(trace_.handle()));
  OR_RETURN(auto listen_at,
            endpoint_of(with_.bind_address + ":" + std::to_string(with_.link_port)));
  CHECK_RETURN(host_.links().start(listen_at));
  // One that joins has no members yet: those with a smaller name dial it, it dials the others.
  if (founders_of(with_).empty())
    for (const auto& m : with_.masters)
      if (auto at = endpoint_of(m.address))
        host_.links().dial({m.name, kernel::role::master}, *at);
  CHECK_RETURN(start_https());
  CHECK_RETURN(start_console());
  auto code = host_.run(std::move(t), [this](caf::actor_system& system) { leave(system); });
  stop_https(); // if a death ended it
  return code;
}

} // namespace

result<int> run_master(const settings::master& with) {
  runtime::allow_many_open_files(); // a watch is a connection
  if (std::filesystem::exists(removal_file(with))) {
    std::cerr << "troupe: start the master " << with.name << ": it was removed from the cluster ("
              << removal_file(with) << "); to take part again it joins with an empty data directory"
              << std::endl;
    return removed_exit_code;
  }
  OR_RETURN(auto s, load_secrets(with));
  master m{with, std::move(s)};
  return m.run();
}

} // namespace troupe::program

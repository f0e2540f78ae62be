#include "actors/main/node/node.hpp"

#include "actors/api/front/front.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/chaos/agent/gateway.hpp"
#include "actors/chaos/agent/host_body.hpp"
#include "actors/checkup/checkup.hpp"
#include "actors/client/failover.hpp"
#include "actors/client/types.hpp"
#include "actors/debug/agent.hpp"
#include "actors/kernel/elastic_pool.hpp"
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/requests.hpp"
#include "actors/kubelet/server/gate.hpp"
#include "actors/kubelet/server/server.hpp"
#include "actors/main/address/keepers.hpp"
#include "actors/main/join/claimant.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/master/renewal/keeper.hpp"
#include "actors/main/node/dead_pods.hpp"
#include "actors/main/node/hollow.hpp"
#include "actors/main/node/node_cordon.hpp"
#include "actors/main/node/node_kubelet.hpp"
#include "actors/main/node/node_masters.hpp"
#include "actors/main/node/node_network.hpp"
#include "actors/main/node/node_places.hpp"
#include "actors/main/process/host_process.hpp"
#include "actors/main/process/pages.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/up/files.hpp"
#include "actors/main/up/hollow_names.hpp"
#include "actors/main/upkeep/machine.hpp"
#include "actors/main/upkeep/peers.hpp"
#include "actors/names/names.hpp"
#include "actors/names/start.hpp"
#include "actors/network/drivers.hpp"
#include "actors/network/overlay.hpp"
#include "actors/usage/meter.hpp"
#include "actors/usage/pages.hpp"
#include "config/base/finding.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"

#include <iostream>
#include <sys/stat.h>

namespace troupe::program {
namespace {

struct secrets {
  pki::credential own;
  std::string ca_pem;
  renewal::upkeep_ptr upkeep;
};

result<secrets> load_secrets(const settings::node& with) {
  auto dir = with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
  OR_RETURN(auto upkeep, renewal::start_upkeep(with, std::chrono::system_clock::now()));
  OR_RETURN(auto own, pki::load_credential(dir, up::node_credential_name));
  OR_RETURN(auto ca, pki::read_file(dir + "/ca.crt"));
  return secrets{std::move(own), std::move(ca), std::move(upkeep)};
}

constexpr std::size_t most_readers = 500; // of logs; a follower is one for as long as it lasts
constexpr std::size_t most_waiting = 65'536; // calls, or jobs on files: all pods may start at once

/// A node that is being assembled; lives until the program ends.
class node {
public:
  node(const settings::node& with, node_wishes wishes, secrets s, const std::string& process)
      : with_(with)
      , wishes_(std::move(wishes))
      , secrets_(std::move(s))
      , host_({.who = {process, kernel::role::node},
               .actor_threads = with.actor_threads,
               .trace_bytes = with.trace_bytes,
               .trace = trace_options(with.data_dir, with.trace_retention, with.trace_size),
               .link = with.link,
               .credential = secrets_.own,
               .newest = own_,
               .ca_pem = secrets_.ca_pem})
      , api_(host_.process())
      , pods_(host_.process())
      , services_(host_.process())
      , slices_(host_.process())
      , nodes_(host_.process())
      , server_(host_.process())
      , gate_(host_.process())
      , trace_(host_.process()) {}

  result<int> run(address::follower* own);
  /// Not empty: it has stopped to start again under this name (config/base/process_names.hpp).
  std::string next_name() const { return next_name_.get(); }

private:
  result<void> start_https();
  result<pki::tls_context> serving(const pki::credential& own) const;
  result<kernel::tree> tree();
  result<kernel::child> keeper();
  kernel::tree informers();
  result<kernel::tree> kubelet_tree();
  result<kernel::child> network_child();
  kernel::child names_child();
  result<std::vector<kernel::child>> hollow_children();
  std::string pods_cgroup() const;
  kernel::child chaos_child();
  kernel::child checkup_child();
  result<join::claimant> claimant();
  http::response import_image(const http::request& what);
  void be_called(const std::string& name);

  settings::node with_;
  node_wishes wishes_;
  secrets secrets_;
  board<std::string> next_name_;
  board<bool> replaced_;
  std::shared_ptr<board<std::optional<pki::credential>>> own_ =
    std::make_shared<board<std::optional<pki::credential>>>();
  renewal::certificates_ptr certificates_ = std::make_shared<renewal::certificates_board>(
    renewal::certificates{{up::node_credential_name, secrets_.own}});
  std::unique_ptr<node_masters> masters_; // outlives the actors
  host_process host_;
  kernel::stable<client::api_actor> api_;
  kernel::stable<client::informer_actor> pods_;
  kernel::stable<client::informer_actor> services_;
  kernel::stable<client::informer_actor> slices_;
  kernel::stable<client::informer_actor> nodes_;
  kernel::stable<kubelet::server_actor> server_;
  kernel::stable<kubelet::gate_actor> gate_;
  kernel::stable<usage::meter_actor> meter_{host_.process()};
  kernel::stable<endpoint_sync::rules_actor> rules_{host_.process()}; // the network actor
  std::optional<kernel::stable<node_health::report_actor>> dead_pods_; // if none ran at the start
  kernel::stable<chaos::agent_actor> chaos_{host_.process()};
  kernel::stable<trace_reader_actor> trace_;
  std::shared_ptr<kernel::blocking_pool> files_ =
    kernel::make_blocking_pool("files", 2, most_waiting);
  std::shared_ptr<kernel::blocking_pool> network_pool_ = kernel::make_blocking_pool("network", 1);
  std::shared_ptr<kernel::blocking_pool> logs_ = kernel::make_elastic_pool("logs", most_readers);
  network::drivers network_;
  names::started dns_;
  kubelet::recorder_actor recorder_; // the kubelet's, once that is assembled
  engine::engine_actor engine_;      // likewise
  std::shared_ptr<board<std::string>> network_problem_ = std::make_shared<board<std::string>>();
  container_runtime runtime_;
  node_kubelet kubelet_{with_, runtime_};
  std::unique_ptr<http::server> https_;
  checkup::checks checks_; // its parts add theirs while it is assembled
  std::unique_ptr<address::keeper> addresses_;
  std::function<void(const checkup::verdict&)> tell_kubelet_;
  checkup::examiner checkup_; // ends before what its checks use
};

http::response node::import_image(const http::request& what) {
  auto asked = http::parse_target(what.target);
  auto file = asked ? std::string{asked->option("file")} : std::string{};
  if (!runtime_.own || what.method != "POST" || file.empty())
    return http::failure_response(
      {.reason = reason::bad_request,
       .message = "import an image: POST with ?file=, to a node with its own containerd"});
  auto done = runtime_.own->import_file(file);
  if (!done)
    return http::failure_response(done.error());
  return {.code = 200,
          .fields = {{"Content-Type", "application/json"}},
          .body = share("{\"ok\": true}\n"),
          .source = {}};
}

void node::be_called(const std::string& name) {
  if (name == host_.process()->name())
    return;
  next_name_.set(name);
  host_.stop();
}

result<pki::tls_context> node::serving(const pki::credential& own) const {
  return pki::tls_context::server({.certificate_pem = own.cert.to_pem(),
                                   .key_pem = own.secret.private_pem(),
                                   .ca_pem = secrets_.ca_pem,
                                   .check = pki::peer_check::optional,
                                   .alpn = {"http/1.1"}});
}

/// A master signs its next certificate; links and HTTPS show it to whoever connects then.
result<kernel::child> node::keeper() {
  checks_.push_back({"certificates", [upkeep = secrets_.upkeep] { return upkeep->findings(); }});
  auto use = [this](const std::string&, const pki::credential& now) {
    own_->set(now);
    if (auto tls = serving(now))
      https_->reload(std::move(*tls));
  };
  auto linked = [this] {
    return std::ranges::any_of(host_.links().status(), &kernel::link_status::up);
  };
  renewal::keeper_dependencies d{.kept = certificates_,
                                 .files = secrets_.upkeep,
                                 .thread = kernel::make_blocking_pool("certificates", 1),
                                 .masters = [this] { return renewal::apis_of(masters_->known()); },
                                 .linked = linked,
                                 .signers = [this] { return masters_->renewers(); },
                                 .use = use};
  return kernel::child{.name = "certificates", .spawn = [d](const kernel::place& at) {
                         return renewal::spawn_keeper(at, d);
                       }};
}

result<void> node::start_https() {
  OR_RETURN(auto tls, serving(secrets_.own));
  http::server_settings s;
  s.listen = {{.address = with_.bind_address, .port = with_.port}};
  s.threads = with_.io_threads;
  auto kubelet = server_.handle();
  auto ask_kubelet = [kubelet](const http::request& what, const api::user&,
                               const http::responder& to) {
    kernel::tell(kubelet, kubelet::asked{std::make_shared<const http::request>(what), to});
  };
  std::vector<front::page_entry> pages;
  for (const char* prefix : kubelet::server_paths) // the master that passes them on audits them
    pages.emplace_back(prefix, front::page_rights::by_path, front::page_audit::none, ask_kubelet);
  auto ask_meter = [meter = meter_.handle()](const http::request& what, const api::user&,
                                             const http::responder& to) {
    kernel::tell(meter, kubelet::asked{std::make_shared<const http::request>(what), to});
  };
  for (const char* prefix : usage::meter_paths)
    pages.emplace_back(prefix, front::page_rights::by_path, front::page_audit::none, ask_meter);
  pages.emplace_back(
    "/troupe/import", front::page_rights::administers, front::page_audit::recorded,
    [this](const http::request& what, const api::user&, const http::responder& to) {
      if (!files_->post([this, what, to] { to.answer(import_image(what)); }))
        to.answer(http::failure_response(
          {.reason = reason::too_many_requests, .message = "too much is being imported"}));
    });
  pages.emplace_back("/healthz", front::page_rights::by_path, front::page_audit::none,
                     [](const http::request&, const api::user&, const http::responder& to) {
                       to.answer({.code = 200,
                                  .fields = {{"Content-Type", "text/plain; charset=utf-8"}},
                                  .body = share("ok"),
                                  .source = {}});
                     });
  pages.push_back(chaos::agent_page(host_.process(), chaos_));
  auto metrics = [this, kept = certificates_, dns = dns_.server] {
    return renewal::metrics_of(kept->get()) + (dns ? dns->metrics() : "")
           + checkup::metrics_of(checkup_.now())
           + usage::volume_metrics(kubelet_.volumes()->uses());
  };
  auto status = [this](nlohmann::json& to) { to["findings"] = checkup::as_json(checkup_.now()); };
  for (auto& p : process_pages(host_.process(), host_.archive(), status, metrics))
    pages.push_back(std::move(p));
  front::page_judge judge = [gate = gate_.handle()](auto what, const api::user& who, auto then) {
    kernel::tell(gate, kubelet::knocked{std::move(what), who, std::move(then)});
  };
  OR_RETURN(https_,
            http::server::start(s, tls, [pages, judge](http::request what, http::responder to) {
              front::serve_pages(pages, std::move(what), to, judge);
            }));
  return {};
}

kernel::tree node::informers() {
  auto of = [](std::string group, std::string version, std::string resource) {
    api::request r;
    r.verb = api::verb::list;
    r.group = std::move(group);
    r.version = std::move(version);
    r.resource = std::move(resource);
    return r;
  };
  auto child = [this](const char* name, api::request what,
                      const kernel::stable<client::informer_actor>& to) {
    client::informer_settings s{.what = std::move(what), .servers = {api_.handle()}};
    return kernel::child{
      .name = name,
      .spawn = [s](const kernel::place& at) { return client::spawn_informer(at, s); },
      .slot = to.slot()};
  };
  kernel::tree out;
  out.children = {child("pods", kubelet::pods_of(with_.name), pods_),
                  child("services", kubelet::services_for(with_.name), services_),
                  child("endpointslices", of("discovery.k8s.io", "v1", "endpointslices"), slices_),
                  child("nodes", of("", "v1", "nodes"), nodes_)};
  return out;
}

result<kernel::tree> node::kubelet_tree() {
  auto wishes = wishes_;
  auto& k = wishes.values;
  if (dns_.server)
    k.cluster_dns = with_.net.dns_address;
  k.api = api_;
  k.pod_informer = pods_;
  k.service_informer = services_;
  k.files = files_;
  k.network = network_problem_;
  if (runtime_.driver)
    k.own_dns = [now = dns_.follower->machine] { return now->get(); };
  k.own_ports = own_ports_of(with_);
  k.leaving.limit = with_.net.endpoint_sync_limit;
  k.leaving.masters = [this] { return masters_->confirmers(); };
  OR_RETURN(auto parts, kubelet_.assemble(host_.process(), std::move(wishes)));
  recorder_ = parts.recorder.handle();
  engine_ = parts.engine.handle();
  parts.boards->checked.set(kubelet::machine_verdict{});
  tell_kubelet_ = [boards = parts.boards, to = parts.reporter.handle()](const checkup::verdict& v) {
    boards->checked.set(kubelet::machine_verdict{true, v.wrong, v.unfit, v.reason, v.message});
    kernel::tell(to, kubelet::node_changed{});
  };
  kubelet::server_settings serves{
    .manager = parts.manager, .engine = parts.engine, .node = parts.facts, .readers = logs_};
  parts.tree.children.push_back(
    {.name = "server",
     .spawn = [serves](const kernel::place& at) { return kubelet::spawn_server(at, serves); },
     .slot = server_.slot()});
  usage::meter_dependencies reads{parts.manager,      parts.engine, parts.facts,
                                  kubelet_.machine(), files_,       kubelet_.volumes()};
  checks_.push_back(kubelet_.claims_check());
  parts.tree.children.push_back(
    {.name = "meter",
     .spawn = [reads](const kernel::place& at) { return usage::spawn_meter(at, reads); },
     .slot = meter_.slot()});
  parts.tree.children.push_back(
    cordon_keeper({with_.name, with_.data_dir, nodes_.handle(), parts.boards, parts.node_version,
                   files_}));
  kubelet::gate_settings admits{.node = with_.name, .api = api_.handle()};
  parts.tree.children.push_back(
    {.name = "gate",
     .spawn = [admits](const kernel::place& at) { return kubelet::spawn_gate(at, admits); },
     .slot = gate_.slot()});
  return std::move(parts.tree);
}

result<kernel::child> node::network_child() {
  auto masters = [this] { return masters_->known(); };
  OR_RETURN(network_, start_network(with_, dns_, masters, checks_));
  if (with_.runtime != settings::runtime_kind::simulated) { // no pod is being started yet
    netd::remove_torn_notes(network::podnet_options_of(with_));
    netd::free_unused_addresses(network::podnet_options_of(with_));
  }
  auto report = [recorder = recorder_](const netd::objection& o) {
    std::cerr << "troupe: Service " + o.ns + '/' + o.name + ": " + o.message + '\n';
    kernel::tell(recorder,
                 kubelet::happened{"Service", o.ns, o.name, o.uid, {}, true, o.reason, o.message});
  };
  network::network_dependencies d{.services = services_,
                                  .slices = slices_,
                                  .nodes = nodes_,
                                  .drivers = network_,
                                  .pool = network_pool_,
                                  .node = network::podnet_options_of(with_),
                                  .problem = network_problem_,
                                  .sync = with_.proxy_sync,
                                  .stand_in = dns_.routes,
                                  .own = own_places_of(with_),
                                  .report = report,
                                  .server = api_.handle(),
                                  .as = kubelet::node_user(with_.name)};
  return kernel::child{
    .name = "network",
    .spawn = [d](const kernel::place& at) { return network::spawn_network(at, d); },
    .slot = rules_.slot()};
}

kernel::child node::names_child() {
  names::names_dependencies d{.services = services_,
                              .slices = slices_,
                              .server = dns_.server,
                              .follower = dns_.follower,
                              .files = files_};
  return {.name = "dns",
          .spawn = [d](const kernel::place& at) { return names::spawn_names(at, d); }};
}

result<std::vector<kernel::child>> node::hollow_children() {
  auto like = wishes_.values;
  like.api = api_;
  OR_RETURN(like.machine, kubelet_.machine()->facts());
  return hollow_nodes(host_.process(), with_, std::move(like), masters_->servers());
}

std::string node::pods_cgroup() const {
  std::string pods;
  for (const char c : wishes_.values.cgroup_root + "/kubepods")
    if (c != '/' || !pods.ends_with('/')) // as the kernel spells it
      pods += c;
  return runtime_.is.systemd_cgroups ? kubelet::slice_of(pods) : pods;
}

kernel::child node::chaos_child() {
  chaos::host_facts facts{
    .role = kernel::role::node, .data_dir = with_.data_dir, .seams = host_.seams()};
  if (runtime_.driver) {
    facts.pods_cgroup = pods_cgroup();
    if (network_.pods)
      facts.pods_bridge = network::podnet_options_of(with_).bridge;
    if (runtime_.is.name == "containerd")
      facts.runtime_socket = runtime_.own ? runtime_.own->socket() : with_.runtime_endpoint;
  }
  return chaos::agent_child(host_.links(), chaos_,
                            {chaos::make_host_body(std::move(facts)), engine_});
}

kernel::child node::checkup_child() {
  upkeep::add_machine_checks(with_, checks_);
  checks_.push_back(upkeep::peers_check(host_.process(), host_.links(), with_));
  return checkup_.child({.all = std::move(checks_),
                         .period = with_.checkup_period,
                         .name = with_.name,
                         .api = api_.handle(),
                         .as = kubelet::node_user(with_.name),
                         .changed = tell_kubelet_});
}

/// No child for the nodes of `troupe up`, and for others that never joined.
result<join::claimant> node::claimant() {
  if (!join::is_member(with_.data_dir) || with_.api_endpoint.empty())
    return join::claimant{.servers = masters_->servers()};
  auto lost = [this](const std::string& why) {
    std::cerr << "troupe: " << why << std::endl;
    replaced_.set(true);
    host_.stop();
  };
  return join::make_claimant(
    {with_.name, with_.data_dir, &host_.links(), masters_->servers(), lost});
}

result<kernel::tree> node::tree() {
  OR_RETURN(auto kubelet, kubelet_tree());
  OR_RETURN(auto network, network_child());
  OR_RETURN(auto certificates, keeper());
  OR_RETURN(auto claim, claimant());
  kernel::tree out;
  out.children = {
    {.name = "api",
     .spawn =
       [known = claim.servers](const kernel::place& at) {
         return client::spawn_failover(at.with_mailbox(most_waiting), known);
       },
     .slot = api_.slot()},
    masters_->follower([this](const std::string& name) { be_called(name); }),
    std::move(certificates),
    trace_reader(host_, trace_),
    {.name = "informers", .spawn = kernel::subtree(informers())},
    std::move(network)};
  if (dead_pods_)
    out.children.emplace_back(dead_pods_child(pods_)).slot = dead_pods_->slot();
  out.children.push_back({.name = "kubelet", .spawn = kernel::subtree(std::move(kubelet))});
  if (claim.child.spawn)
    out.children.push_back(claim.child);
  if (network_.overlay)
    out.children.push_back(network::overlay_child(network_.overlay));
  if (dns_.server)
    out.children.push_back(names_child());
  if (up::has_hollow_nodes(with_)) {
    OR_RETURN(auto hollow, hollow_children());
    out.children.insert(out.children.end(), hollow.begin(), hollow.end());
  } else if (with_.hollow > 0) {
    std::cerr << "troupe: hollowNodes is passed over: it needs runtime: simulated" << std::endl;
  }
  return out;
}

result<int> node::run(address::follower* own) {
  OR_RETURN(dns_, names::start(with_));
  if (!dns_.remark.empty())
    std::cerr << "troupe: " << dns_.remark << std::endl;
  CHECK_RETURN(start_runtime(with_, runtime_));
  if (runtime_.own)
    checks_.push_back(runtime_check(with_, runtime_));
  host_.links().offer(portal_of(trace_.handle()));
  host_.links().offer(usage::meter_portal(meter_.handle()));
  host_.links().offer(kernel::portal{endpoint_sync::rules_portal, rules_.handle()}
                        .accept<endpoint_sync::confirm_rules>({kernel::role::master}));
  if (runtime_.driver && !pods_run_in(pods_cgroup()))
    host_.links().offer(
      kernel::portal{node_health::report_portal, dead_pods_.emplace(host_.process()).handle()}
        .accept<node_health::await_report>({kernel::role::master}));
  checks_.push_back(host_.link_check());
  CHECK_RETURN(host_.links().start(std::nullopt));
  OR_RETURN(masters_, node_masters::start(with_, secrets_.ca_pem, host_.links()));
  CHECK_RETURN(start_https());
  addresses_ = address::keep_node(
    with_, {host_.links(), masters_->masters(), secrets_.ca_pem, own, [this] { host_.stop(); }},
    {.credential = [all = certificates_] { return all->get().at(up::node_credential_name); },
     .found = [this](const auto& all) { masters_->found(all); }},
    checks_);
  OR_RETURN(auto t, tree());
  t.children.push_back(debug::agent_child(host_.process(), host_.links()));
  t.children.push_back(chaos_child());
  t.children.push_back(checkup_child());
  auto code = host_.run(std::move(t));
  checkup_.stop();
  if (replaced_.get())
    code = removed_exit_code;
  https_->stop(1s);
  network_pool_.reset(); // waits for the work under way
  if (pods_stay(runtime_))
    return code;
  if (auto stopped = dns::stop_apart(names::meeting_of(with_)); !stopped)
    std::cerr << stopped.error().message << std::endl;
  if (auto cleaned = network::clean_up(network_); !cleaned)
    std::cerr << "give the network back: " << cleaned.error().message << std::endl;
  return code;
}

} // namespace

result<int> run_node(const settings::node& with, address::follower* own) {
  umask(022); // what containers see is not for this program's user alone
  OR_RETURN(auto wishes, wishes_of(with));
  chaos::wait_while_down(with.data_dir);
  for (auto name = last_process_name(with);;) {
    OR_RETURN(auto s, load_secrets(with));
    node n{with, wishes, std::move(s), name};
    OR_RETURN(auto code, n.run(own));
    name = n.next_name();
    if (code != 0 || name.empty())
      return code;
    std::cerr << "troupe: the master " << with.name
              << " has joined or left; this process starts again as " << name << std::endl;
  }
}

} // namespace troupe::program

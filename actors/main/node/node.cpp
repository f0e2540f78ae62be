#include "actors/main/node/node.hpp"

#include "actors/api/front/front.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/client/failover.hpp"
#include "actors/client/types.hpp"
#include "actors/debug/agent.hpp"
#include "actors/kernel/elastic_pool.hpp"
#include "actors/kubelet/kubelet.hpp"
#include "actors/kubelet/relief/warden.hpp"
#include "actors/kubelet/server/gate.hpp"
#include "actors/kubelet/server/server.hpp"
#include "actors/kubelet/statics/keeper.hpp"
#include "actors/main/master/renewal/keeper.hpp"
#include "actors/main/node/node_masters.hpp"
#include "actors/main/process/host_process.hpp"
#include "actors/main/process/pages.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/up/files.hpp"
#include "actors/names/names.hpp"
#include "actors/names/start.hpp"
#include "actors/network/drivers.hpp"
#include "actors/usage/meter.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"
#include "runtime/containerd/server.hpp"
#include "runtime/cri/driver.hpp"
#include "runtime/cri/identity.hpp"
#include "runtime/fake/driver.hpp"
#include "runtime/host/cgroup.hpp"
#include "runtime/image/pause_image.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <future>
#include <iostream>
#include <sys/stat.h>
#include <thread>

namespace troupe::program {
namespace {

struct secrets {
  pki::credential own;
  std::string ca_pem;
};

result<secrets> load_secrets(const settings::node& with) {
  auto dir = with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
  OR_RETURN(auto own, pki::load_credential(dir, up::node_credential_name));
  OR_RETURN(auto ca, pki::read_file(dir + "/ca.crt"));
  return secrets{std::move(own), std::move(ca)};
}

/// The container runtime of a node: an own containerd, somebody's by its socket, or the simulated
/// one.
struct container_runtime {
  std::unique_ptr<containerd::server> own; // null: not ours
  std::shared_ptr<runtime::driver> driver; // null: simulated
  cri::identity is{.name = "containerd"};
  std::thread preparing; // imports the pause image meanwhile

  ~container_runtime() {
    if (preparing.joinable())
      preparing.join();
  }
};

constexpr duration runtime_start = 30s;
constexpr std::size_t most_probes = 1000; // under way at once: several for each container
constexpr std::size_t most_readers = 500; // of logs; a follower is one for as long as it lasts
constexpr std::size_t most_mounts = 300;  // one for each pod: a driver or a server may hang
constexpr auto answer_deadline = 10s;

result<void> start_runtime(const settings::node& with, container_runtime& to) {
  if (with.runtime == settings::runtime_kind::simulated)
    return {};
  auto socket = with.runtime_endpoint;
  if (socket.empty()) {
    containerd::options o;
    o.root = with.data_dir + "/containerd";
    o.state =
      "/run/troupe/containerd"; // in this node's own mounts; a short path, sockets are below
    o.cni_conf = network::cni_folder(with);
    o.sandbox_image = with.sandbox_image;
    o.oci_runtime = with.oci_runtime;
    OR_RETURN(to.own, containerd::start(o));
    socket = to.own->socket();
    to.preparing = std::thread{[server = to.own.get()] {
      auto done = server->await_ready(runtime_start);
      if (done)
        done = server->import_bytes(image::pause_archive());
      if (!done)
        std::cerr << "import the pause image: " << done.error().message << std::endl;
    }};
  }
  to.driver = cri::make_driver({.socket = socket, .deadlines = {.request = with.runtime_timeout}});
  if (!to.own) {
    OR_RETURN(to.is, cri::identify(socket, runtime_start));
    if (!with.cgroup_driver.empty())
      to.is.systemd_cgroups = with.cgroup_driver == "systemd";
  }
  return {};
}

/// Pods go on without this program, and need their network. A runtime that does not answer has
/// some.
bool pods_stay(const container_runtime& on) {
  if (!on.driver)
    return false;
  auto promise = std::make_shared<std::promise<bool>>();
  auto some = promise->get_future();
  on.driver->list([promise](const result<runtime::inventory>& there) {
    promise->set_value(!there || !there->sandboxes.empty());
  });
  return some.wait_for(answer_deadline) != std::future_status::ready || some.get();
}

/// A node that is being assembled; lives until the program ends.
class node {
public:
  node(const settings::node& with, secrets s)
      : with_(with)
      , secrets_(std::move(s))
      , host_({.who = {with.name, kernel::role::node},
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

  result<int> run();

private:
  result<void> start_https();
  result<pki::tls_context> serving(const pki::credential& own) const;
  result<kernel::tree> tree();
  result<kernel::child> keeper();
  kernel::tree informers();
  result<kernel::tree> kubelet_tree();
  result<kernel::child> network_child();
  kernel::child names_child();
  kubelet::assembled assemble_kubelet(kubelet::settings k);
  http::response import_image(const http::request& what);

  settings::node with_;
  secrets secrets_;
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
  kernel::stable<trace_reader_actor> trace_;
  std::shared_ptr<kernel::blocking_pool> files_ = kernel::make_blocking_pool("files", 2);
  std::shared_ptr<kernel::blocking_pool> probes_ = kernel::make_elastic_pool("probes", most_probes);
  std::shared_ptr<kernel::blocking_pool> network_pool_ = kernel::make_blocking_pool("network", 1);
  std::shared_ptr<kernel::blocking_pool> logs_ = kernel::make_elastic_pool("logs", most_readers);
  std::shared_ptr<kernel::blocking_pool> mounts_ = kernel::make_elastic_pool("mounts", most_mounts);
  std::shared_ptr<kernel::blocking_pool> relief_ = kernel::make_blocking_pool("relief", 1);
  network::drivers network_;
  names::started dns_;
  std::shared_ptr<board<std::string>> network_problem_ = std::make_shared<board<std::string>>();
  container_runtime runtime_;
  std::unique_ptr<http::server> https_;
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

result<pki::tls_context> node::serving(const pki::credential& own) const {
  return pki::tls_context::server({.certificate_pem = own.cert.to_pem(),
                                   .key_pem = own.secret.private_pem(),
                                   .ca_pem = secrets_.ca_pem,
                                   .check = pki::peer_check::optional,
                                   .alpn = {"http/1.1"}});
}

/// A master signs its next certificate; links and HTTPS show it to whoever connects then.
result<kernel::child> node::keeper() {
  OR_RETURN(auto ca, pki::certificate::from_pem(secrets_.ca_pem));
  auto use = [this](const std::string&, const pki::credential& now) {
    own_->set(now);
    if (auto tls = serving(now))
      https_->reload(std::move(*tls));
  };
  renewal::keeper_dependencies d{.kept = certificates_,
                                 .dir =
                                   with_.pki_dir.empty() ? with_.data_dir + "/pki" : with_.pki_dir,
                                 .files = files_,
                                 .ca = std::move(ca),
                                 .masters = [this] { return masters_->renewers(); },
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
  for (const char* prefix : kubelet::server_paths)
    pages.push_back({.prefix = prefix, .anonymous = false, .serve = ask_kubelet});
  auto ask_meter = [meter = meter_.handle()](const http::request& what, const api::user&,
                                             const http::responder& to) {
    kernel::tell(meter, kubelet::asked{std::make_shared<const http::request>(what), to});
  };
  for (const char* prefix : usage::meter_paths)
    pages.push_back({.prefix = prefix, .anonymous = false, .serve = ask_meter});
  pages.push_back(
    {.prefix = "/troupe/import",
     .anonymous = false,
     .serve = [this](const http::request& what, const api::user&, const http::responder& to) {
       if (!files_->post([this, what, to] { to.answer(import_image(what)); }))
         to.answer(http::failure_response(
           {.reason = reason::too_many_requests, .message = "too much is being imported"}));
     }});
  auto metrics = [kept = certificates_, dns = dns_.server] {
    return renewal::metrics_of(kept->get()) + (dns ? dns->metrics() : "");
  };
  for (auto& p : process_pages(host_.process(), host_.archive(), {}, metrics))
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

/// With what only a real machine has: files of static pods, and a disk that fills.
kubelet::assembled node::assemble_kubelet(kubelet::settings k) {
  kernel::stable<kubelet::statics::keeper_actor> statics{host_.process()};
  k.static_api = statics.handle();
  k.static_informer = statics.handle();
  k.lacks_pids = std::make_shared<board<bool>>();
  auto parts = kubelet::assemble(host_.process(), k);
  kubelet::statics::keeper_settings keeps{.node = with_.name,
                                          .path = with_.static_pods,
                                          .check = with_.file_check,
                                          .api = api_,
                                          .pod_informer = pods_,
                                          .recorder = parts.recorder,
                                          .files = files_};
  parts.tree.children.push_back(
    {.name = "static-pods",
     .spawn = [keeps](const auto& at) { return kubelet::statics::spawn_keeper(at, keeps); },
     .slot = statics.slot()});
  if (runtime_.driver)
    parts.tree.children.push_back(
      kubelet::relief::warden_child({.round = {.driver = runtime_.driver,
                                               .host = k.host,
                                               .node = parts.facts,
                                               .least = k.node.least,
                                               .images_high = with_.image_gc_high,
                                               .images_low = with_.image_gc_low,
                                               .sandbox_image = with_.sandbox_image},
                                     .every = with_.status_update,
                                     .manager = parts.manager,
                                     .recorder = parts.recorder,
                                     .lacks_pids = k.lacks_pids,
                                     .thread = relief_}));
  return parts;
}

result<kernel::tree> node::kubelet_tree() {
  auto host = runtime::make_host(with_.data_dir, with_.resolv_conf);
  OR_RETURN(auto facts, host->facts());
  kubelet::settings k;
  k.node.name = with_.name;
  k.node.address = with_.address;
  k.node.port = with_.port;
  k.node.max_pods = with_.max_pods;
  k.node.labels = with_.labels;
  k.node.taints = with_.taints;
  k.node.version = server_version();
  OR_RETURN(k.node.reserved, kubelet::reserved_of("systemReserved", with_.system_reserved));
  OR_RETURN(auto for_troupe, kubelet::reserved_of("kubeReserved", with_.kube_reserved));
  k.node.reserved += for_troupe;
  auto standard = settings::node{}.eviction_hard;
  for (const auto& [key, given] : {std::pair{"systemReserved", with_.system_reserved},
                                   {"kubeReserved", with_.kube_reserved},
                                   {"evictionHard", with_.eviction_hard}})
    for (const auto& line : kubelet::without_effect(key, given, standard))
      std::cerr << "troupe: " << line << std::endl;
  OR_RETURN(k.node.least, kubelet::thresholds_of(with_.eviction_hard));
  k.data_dir = with_.data_dir;
  k.cgroup_root =
    with_.cgroup_root.empty() ? "/troupe/" + with_.cluster + "/" + with_.name : with_.cgroup_root;
  k.pod_logs = with_.pod_logs;
  k.pulls = with_.serialize_pulls ? engine::pulls::one_by_one : engine::pulls::together;
  k.status_update = with_.status_update;
  k.status_report = with_.status_report;
  k.lease_duration = with_.lease_duration;
  k.resync = with_.sync_frequency;
  k.follow_contents = with_.volume_sync;
  k.log_bytes = with_.log_max_bytes;
  k.log_files = with_.log_max_files;
  k.cluster_domain = with_.net.dns_domain;
  if (dns_.server)
    k.cluster_dns = with_.net.dns_address;
  k.api = api_;
  k.pod_informer = pods_;
  k.service_informer = services_;
  k.machine = facts;
  k.files = files_;
  k.probes = probes_;
  k.mounts = mounts_;
  k.disk_driver = runtime_.driver ? disks::make_driver(with_.data_dir) : disks::make_simulated();
  k.network = network_problem_;
  if (runtime_.driver) {
    k.runtime_name = runtime_.is.name;
    k.systemd_cgroups = runtime_.is.systemd_cgroups;
    k.apparmor = runtime::examine_machine().apparmor;
    k.allowed_sysctls = with_.allowed_sysctls;
    if (!k.systemd_cgroups)
      CHECK_RETURN(runtime::make_cgroup(k.cgroup_root));
    k.host = host;
    k.driver = [driver = runtime_.driver](const engine::actor_time&) { return driver; };
  } else {
    k.host = runtime::make_simulated_host(facts);
    k.runtime_name = "simulated";
    k.driver = [start = with_.simulated_start](
                 const engine::actor_time& time) -> std::shared_ptr<runtime::driver> {
      fake::options o;
      o.behave = [start](const runtime::container_config& c, const runtime::sandbox_config&) {
        auto is = [&](const char* word) { return c.command.size() == 1 && c.command[0] == word; };
        bool ends = c.ends || is("true") || is("false");
        return fake::behaviour{.start = start,
                               .runs = ends ? std::optional(0ns) : std::nullopt,
                               .exit_code = is("false") ? 1 : 0};
      };
      return fake::make_driver({time.now, time.after}, std::move(o));
    };
  }
  auto parts = assemble_kubelet(std::move(k));
  kubelet::server_settings serves{
    .manager = parts.manager, .engine = parts.engine, .node = parts.facts, .readers = logs_};
  parts.tree.children.push_back(
    {.name = "server",
     .spawn = [serves](const kernel::place& at) { return kubelet::spawn_server(at, serves); },
     .slot = server_.slot()});
  usage::meter_dependencies reads{parts.manager, parts.engine, parts.facts, host, files_};
  parts.tree.children.push_back(
    {.name = "meter",
     .spawn = [reads](const kernel::place& at) { return usage::spawn_meter(at, reads); },
     .slot = meter_.slot()});
  kubelet::gate_settings admits{.node = with_.name, .api = api_.handle()};
  parts.tree.children.push_back(
    {.name = "gate",
     .spawn = [admits](const kernel::place& at) { return kubelet::spawn_gate(at, admits); },
     .slot = gate_.slot()});
  return std::move(parts.tree);
}

result<kernel::child> node::network_child() {
  OR_RETURN(network_, network::make_drivers(with_));
  network::network_dependencies d{.services = services_,
                                  .slices = slices_,
                                  .nodes = nodes_,
                                  .drivers = network_,
                                  .pool = network_pool_,
                                  .node = network::podnet_options_of(with_),
                                  .problem = network_problem_,
                                  .sync = with_.proxy_sync,
                                  .stand_in = dns_.routes};
  return kernel::child{.name = "network", .spawn = [d](const kernel::place& at) {
                         return network::spawn_network(at, d);
                       }};
}

kernel::child node::names_child() {
  names::names_dependencies d{.services = services_,
                              .slices = slices_,
                              .server = dns_.server,
                              .resolv_conf = with_.dns_upstreams.empty() ? with_.resolv_conf : "",
                              .own_address = with_.net.dns_address,
                              .files = files_};
  return {.name = "dns",
          .spawn = [d](const kernel::place& at) { return names::spawn_names(at, d); }};
}

result<kernel::tree> node::tree() {
  OR_RETURN(auto kubelet, kubelet_tree());
  OR_RETURN(auto network, network_child());
  OR_RETURN(auto certificates, keeper());
  kernel::tree out;
  out.children = {
    {.name = "api",
     .spawn = [known = masters_->servers()](
                const kernel::place& at) { return client::spawn_failover(at, known); },
     .slot = api_.slot()},
    masters_->follower(),
    std::move(certificates),
    trace_reader(host_, trace_),
    {.name = "informers", .spawn = kernel::subtree(informers())},
    std::move(network),
    {.name = "kubelet", .spawn = kernel::subtree(std::move(kubelet))}};
  if (dns_.server)
    out.children.push_back(names_child());
  return out;
}

result<int> node::run() {
  OR_RETURN(dns_, names::start(with_));
  if (!dns_.remark.empty())
    std::cerr << "troupe: " << dns_.remark << std::endl;
  CHECK_RETURN(start_runtime(with_, runtime_));
  host_.links().offer(portal_of(trace_.handle()));
  host_.links().offer(usage::meter_portal(meter_.handle()));
  CHECK_RETURN(host_.links().start(std::nullopt));
  OR_RETURN(masters_, node_masters::start(with_, secrets_.ca_pem, host_.links()));
  CHECK_RETURN(start_https());
  OR_RETURN(auto t, tree());
  t.children.push_back(debug::agent_child(host_.process(), host_.links()));
  auto code = host_.run(std::move(t));
  https_->stop(1s);
  network_pool_.reset(); // waits for the work under way
  if (pods_stay(runtime_))
    return code;
  if (auto cleaned = network::clean_up(network_); !cleaned)
    std::cerr << "give the network back: " << cleaned.error().message << std::endl;
  return code;
}

} // namespace

result<int> run_node(const settings::node& with) {
  umask(022); // what containers see is not for this program's user alone
  OR_RETURN(auto s, load_secrets(with));
  node n{with, std::move(s)};
  return n.run();
}

} // namespace troupe::program

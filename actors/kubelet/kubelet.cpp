#include "actors/kubelet/kubelet.hpp"

#include "actors/kubelet/disks/upkeep.hpp"
#include "actors/kubelet/manager.hpp"
#include "actors/kubelet/node/gauge.hpp"
#include "actors/kubelet/node/rotation.hpp"
#include "actors/kubelet/recorder.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/views/local_volume.hpp"

namespace troupe::kubelet {

namespace {

constexpr duration shortest_retry = 100ms;
constexpr std::size_t engine_mailbox = 65'536; // all pods of a node may ask at once

std::shared_ptr<const node_facts> facts_of(const settings& with) {
  auto out = std::make_shared<node_facts>();
  out->name = with.node.name;
  out->address = with.node.address;
  out->second_address = with.node.second_address;
  out->log_root = with.pod_logs.empty() ? with.data_dir + "/logs/pods" : with.pod_logs;
  out->pods_root = with.data_dir + "/pods";
  out->cgroup_root = with.cgroup_root;
  out->systemd = with.systemd_cgroups;
  out->seccomp_root = with.data_dir + "/seccomp";
  out->apparmor = with.apparmor;
  out->allowed_sysctls = with.allowed_sysctls;
  out->cluster_dns = with.cluster_dns;
  out->own_ports = with.own_ports;
  out->cluster_domain = with.cluster_domain;
  out->own_dns = with.machine.dns;
  out->own_dns_now = with.own_dns;
  out->memory_bytes = with.machine.memory_bytes;
  out->allocatable = allocatable_of(with.node, with.machine);
  for (const auto& [page, bytes] : with.machine.huge_pages)
    out->page_sizes.push_back(page);
  return out;
}

api::request watch_of(const std::string& node, const char* resource) {
  api::request out;
  out.verb = api::verb::list;
  out.version = "v1";
  out.resource = resource;
  out.from = node_user(node);
  return out;
}

/// Gives `workers` its handle.
kernel::child references_child(const kernel::process_ptr& process, worker_settings& workers) {
  const kernel::stable<referenced::keeper_actor> keeper(process);
  workers.references = keeper.handle();
  const referenced::keeper_settings with{.api = workers.api, .poll = workers.follow_contents};
  return {"references", kernel::restart::always,
          [with](const kernel::place& at) { return referenced::spawn_keeper(at, with); },
          keeper.slot()};
}

/// Each incarnation has a new watch, which looks at all logs once.
kernel::child logs_child(const settings& with, const assembled& parts) {
  const rotation_settings rotates{.engine = parts.engine,
                                  .files = with.files,
                                  .host = with.host,
                                  .root = parts.facts->log_root,
                                  .watch = {},
                                  .limits = {with.log_bytes, with.log_files},
                                  .period = with.log_period};
  return {.name = "logs", .spawn = [rotates, watch = with.watch_logs](const kernel::place& at) {
            auto own = rotates;
            own.watch = watch(own.root, own.limits.bytes);
            return spawn_rotation(at, std::move(own));
          }};
}

kernel::child disks_child(const kernel::process_ptr& process, const mounting::settings& with,
                          const kernel::stable<mounting::mounter_actor>& mounter) {
  using kernel::place;
  using kernel::restart;
  kernel::stable<client::informer_actor> volumes(process);
  client::informer_settings own{.what = watch_of(with.node, "persistentvolumes"),
                                .servers = {with.api}};
  own.what.options.field_selector = local_volume::selector_of(with.node);
  kernel::tree out;
  out.children = {
    {"mounter", restart::always,
     [with](const place& at) { return mounting::spawn_mounter(at, with); }, mounter.slot()},
    {"volumes", restart::always, [own](const place& at) { return client::spawn_informer(at, own); },
     volumes.slot()},
    {"upkeep", restart::always, [with, from = volumes.handle()](const place& at) {
       return mounting::spawn_upkeep(at, with, from);
     }}};
  return {"disks", restart::always, kernel::subtree(std::move(out))};
}

} // namespace

api::request pods_of(const std::string& node) {
  auto out = watch_of(node, "pods");
  out.options.field_selector = "spec.nodeName=" + node;
  return out;
}

api::request services_for(const std::string& node) { return watch_of(node, "services"); }

assembled assemble(const kernel::process_ptr& process, settings with) {
  assembled out{.tree = {},
                .manager = kernel::stable<manager_actor>(process),
                .engine = kernel::stable<engine::engine_actor>(process),
                .recorder = kernel::stable<recorder_actor>(process),
                .facts = facts_of(with),
                .boards = std::make_shared<node_boards>(),
                .reporter = kernel::stable<reporter_actor>(process)};
  out.boards->allocatable.set(out.facts->allocatable);
  kernel::stable<kernel::supervisor_actor> pods(process);

  auto workers = std::make_shared<worker_settings>();
  workers->api = with.api;
  workers->engine = out.engine;
  workers->recorder = out.recorder;
  workers->manager = out.manager;
  workers->files = with.files;
  workers->probes = with.probes;
  workers->host = with.host;
  workers->node = out.facts;
  workers->services = std::make_shared<board<known_services>>();
  workers->runtime_name = with.runtime_name;
  workers->resync = with.resync;
  workers->leaving = with.leaving;
  workers->follow_contents = std::max(with.follow_contents, shortest_retry);

  manager_settings manages{.workers = workers,
                           .pods = pods,
                           .pod_informer = with.pod_informer,
                           .service_informer = with.service_informer,
                           .boards = out.boards,
                           .max_pods = with.node.max_pods,
                           .static_api = with.static_api,
                           .static_informer = with.static_informer,
                           .equip = with.equip,
                           .housekeeping = with.housekeeping};
  agent_settings speaks{.api = with.api,
                        .engine = out.engine,
                        .recorder = out.recorder,
                        .manager = out.manager,
                        .files = with.files,
                        .host = with.host,
                        .node = with.node,
                        .network = with.network,
                        .boards = out.boards,
                        .watched = out.node_version,
                        .update = with.status_update,
                        .report = with.status_report,
                        .lease_duration = with.lease_duration,
                        .hurry = with.hurry};
  recorder_settings records{
    .api = with.api, .node = with.node.name, .remembered = with.counted_events};

  using kernel::place;
  using kernel::restart;
  kernel::tree workers_tree{
    .children = {{"sentinel", restart::always,
                  [of = out.manager.handle()](const place& at) { return spawn_sentinel(at, of); }}},
    .tolerance = {.deaths = 1000, .within = 10s}};
  // Workers know their manager's incarnation by what it told them: they restart with it.
  kernel::tree pod_tree{
    .children =
      {
        {"manager", restart::always,
         [manages](const place& at) { return spawn_manager(at, manages); }, out.manager.slot()},
        {"pods", restart::always, kernel::subtree(std::move(workers_tree)), pods.slot()},
      },
    .strategy = kernel::strategy::rest_for_one};
  out.tree.children = {
    {"engine", restart::always,
     [source = with.driver, how = with.pulls, starts = with.starts](const place& at) {
       return engine::spawn_engine(at.with_mailbox(engine_mailbox), source, how, starts);
     },
     out.engine.slot()},
    {"recorder", restart::always,
     [records](const place& at) { return spawn_recorder(at, records); }, out.recorder.slot()},
    {"node", restart::always, [speaks](const place& at) { return spawn_agent(at, speaks); },
     out.reporter.slot()},
    {"gauge", restart::always,
     [speaks, to = out.reporter.handle()](const place& at) { return spawn_gauge(at, speaks, to); }},
    {"work", restart::always, kernel::subtree(std::move(pod_tree))},
  };
  if (with.watch_logs)
    out.tree.children.insert(out.tree.children.end() - 1, logs_child(with, out));
  workers->references = with.references;
  if (!with.references)
    out.tree.children.insert(out.tree.children.end() - 1, references_child(process, *workers));
  if (with.disk_driver) {
    kernel::stable<mounting::mounter_actor> mounter(process);
    workers->mounter = mounter;
    workers->disk_driver = with.disk_driver;
    mounting::settings mounts{with.node.name, with.api, out.recorder, with.disk_driver,
                              with.mounts};
    out.tree.children.insert(out.tree.children.end() - 1, disks_child(process, mounts, mounter));
  }
  return out;
}

} // namespace troupe::kubelet

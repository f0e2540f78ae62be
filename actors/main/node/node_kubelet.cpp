#include "actors/main/node/node_kubelet.hpp"

#include "actors/kernel/elastic_pool.hpp"
#include "actors/kubelet/relief/shutdown.hpp"
#include "actors/kubelet/relief/warden.hpp"
#include "runtime/usage/counters.hpp"

#include <iostream>

namespace troupe::program {
namespace {

constexpr std::size_t most_probes = 1000; // under way at once: several for each container
constexpr std::size_t most_mounts = 300;  // one for each pod: a driver or a server may hang

runtime::pods_place place_of_pods(const kubelet::settings& k, const std::string& images) {
  auto group = kubelet::limits_of_all(k.node, k.machine);
  group.path = k.cgroup_root + "/kubepods";
  if (k.systemd_cgroups)
    group.path = kubelet::slice_of(group.path);
  auto working_set = [files = usage::kernel_files{}, path = group.path] {
    auto counted = files.of_group(path, usage::detail::cpu_and_memory);
    return counted ? counted->working_set : 0;
  };
  return {group, working_set, images};
}

} // namespace

node_kubelet::node_kubelet(const settings::node& with, const container_runtime& on)
    : with_(with)
    , runtime_(on)
    , devices_(devices::make_broker(with.data_dir + "/kubelet/device-plugins",
                                    with.data_dir + "/devices.json"))
    , disks_(with.runtime == settings::runtime_kind::simulated
               ? disks::make_simulated()
               : disks::make_driver(with.data_dir,
                                    {with.name, with.enforce_claim_size, with.checkup_period}))
    , probes_(kernel::make_elastic_pool("probes", most_probes))
    , mounts_(kernel::make_elastic_pool("mounts", most_mounts)) {}

checkup::check node_kubelet::claims_check() const {
  return {"claims", [of = disks_] { return disks::findings_of(of->uses()); }};
}

result<void> node_kubelet::use_machine(kubelet::settings& k) {
  k.runtime_name = runtime_.is.name;
  k.systemd_cgroups = runtime_.is.systemd_cgroups;
  k.apparmor = runtime::examine_machine().apparmor;
  k.starts = engine::turns{with_.starts_per_core * k.machine.cpus};
  k.allowed_sysctls = with_.allowed_sysctls;
  k.watch_logs = stream::watch_logs;
  k.leaving.has_clients = [files = usage::kernel_files{}](const auto& pod, const auto& id) {
    const auto group = files.container_group(pod, id);
    return !group.empty() && files.has_clients(group);
  };
  if (!k.systemd_cgroups) {
    CHECK_RETURN(runtime::make_cgroup(k.cgroup_root));
  }
  k.host = machine_ =
    runtime::make_host(with_.data_dir, with_.resolv_conf, place_of_pods(k, runtime_.is.images));
  k.equip = [from = devices_](const api::object& of,
                              runtime::container_config& to) -> result<void> {
    OR_RETURN(auto pod, kubelet::read_pod(of));
    const auto* c = pod.find(to.name);
    return c ? from->equip(of.meta.uid, c->limits.others, to) : result<void>{};
  };
  return {};
}

void node_kubelet::tend_machine(const node_wishes& wishes, kubelet::assembled& parts) {
  relief_ = kernel::make_blocking_pool("relief", 1);
  parts.tree.children.push_back(
    kubelet::relief::warden_child({.round = {.driver = runtime_.driver,
                                             .host = machine_,
                                             .node = parts.facts,
                                             .limits = wishes.values.node,
                                             .boards = parts.boards,
                                             .images_high = with_.image_gc_high,
                                             .images_low = with_.image_gc_low,
                                             .sandbox_image = with_.sandbox_image,
                                             .claims = disks_},
                                   .every = with_.status_update,
                                   .manager = parts.manager,
                                   .recorder = parts.recorder,
                                   .thread = relief_}));
  if (!wishes.shutdown.empty()) {
    logind_ = kernel::make_blocking_pool("logind", 1);
    parts.tree.children.push_back(kubelet::relief::shutdown_child(parts, wishes.shutdown, logind_));
  }
  auto counted = [boards = parts.boards, to = parts.reporter.handle()](kubelet::device_counts now) {
    if (now == boards->devices.get())
      return;
    boards->devices.set(std::move(now));
    kernel::tell(to, kubelet::node_changed{});
  };
  auto users = [boards = parts.boards] { return boards->device_users.get(); };
  if (auto served = devices_->serve({counted, users}); !served)
    std::cerr << "troupe: no device plugins: " << served.error().message << std::endl;
}

result<kubelet::assembled> node_kubelet::assemble(const kernel::process_ptr& process,
                                                  node_wishes wishes) {
  auto& k = wishes.values;
  machine_ = runtime::make_host(with_.data_dir, with_.resolv_conf);
  OR_RETURN(k.machine, machine_->facts());
  k.probes = probes_;
  k.mounts = mounts_;
  k.disk_driver = disks_;
  k.driver = driver_of(with_, runtime_);
  if (runtime_.driver) {
    CHECK_RETURN(use_machine(k));
  } else {
    k.host = runtime::make_simulated_host(k.machine);
    k.runtime_name = "simulated";
  }
  kernel::stable<kubelet::statics::keeper_actor> statics{process};
  k.static_api = statics.handle();
  k.static_informer = statics.handle();
  auto parts = kubelet::assemble(process, k);
  kubelet::statics::keeper_settings keeps{.node = with_.name,
                                          .path = with_.static_pods,
                                          .check = with_.file_check,
                                          .api = k.api,
                                          .pod_informer = k.pod_informer,
                                          .recorder = parts.recorder,
                                          .files = probes_,
                                          .url = wishes.manifests};
  parts.tree.children.push_back(
    {.name = "static-pods",
     .spawn = [keeps](const auto& at) { return kubelet::statics::spawn_keeper(at, keeps); },
     .slot = statics.slot()});
  if (runtime_.driver)
    tend_machine(wishes, parts);
  return parts;
}

} // namespace troupe::program

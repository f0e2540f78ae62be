#include "tests/simulation/whole/nodes.hpp"

#include "actors/client/failover.hpp"
#include "actors/client/types.hpp"
#include "actors/kubelet/kubelet.hpp"
#include "actors/main/process/link_types.hpp"
#include "config/settings/common.hpp"

#include <algorithm>

namespace troupe::sim {
namespace {

constexpr duration ready_again = 5s; // leases and looks at the node

runtime::machine_facts machine(const std::string& name) {
  return {.hostname = name,
          .cpus = 8,
          .memory_bytes = std::uint64_t{16} << 30,
          .memory_available = std::uint64_t{16} << 30,
          .disk_bytes = std::uint64_t{100} << 30,
          .disk_available = std::uint64_t{90} << 30,
          .inodes = 1'000'000,
          .inodes_available = 900'000,
          .architecture = "amd64"};
}

kernel::child informer(const char* name, api::request what, const node_life& l,
                       const kernel::stable<client::informer_actor>& to) {
  client::informer_settings s{.what = std::move(what), .servers = {l.api.handle()}};
  return {.name = name,
          .spawn = [s](const kernel::place& at) { return client::spawn_informer(at, s); },
          .slot = to.slot()};
}

} // namespace

node_life::node_life(const kernel::process_ptr& p) : process(p), api(p), pods(p), services(p) {}

nodes::nodes(cluster& c, std::size_t how_many, node_rewiring changes, node_additions more)
    : c_(c), changes_(std::move(changes)), more_(std::move(more)) {
  for (std::size_t i = 0; i < how_many; ++i) {
    all_.push_back({.name = c.with.node_names + std::to_string(i),
                    .now = nullptr,
                    .runtime = std::make_shared<node_runtime>(c.world, i, 0)});
    start(i);
  }
}

nodes::~nodes() {
  for (auto& n : all_)
    if (n.now) {
      c_.world.crash(n.now->process);
      n.now->links->stop();
      c_.network.unplug(n.name);
    }
  c_.world.settle();
}

kernel::tree nodes::tree(std::size_t at, const std::shared_ptr<node_life>& l) {
  const auto& name = all_[at].name;
  std::vector<client::api_actor> masters;
  std::vector<endpoint_sync::sync_actor> confirmers;
  for (const auto& m : c_.members) {
    l->links->dial({m.name, kernel::role::master}, {m.name, 1});
    masters.push_back(l->links->import <client::api_actor>(m.name, client::api_portal));
    confirmers.push_back(
      l->links->import <endpoint_sync::sync_actor>(m.name, endpoint_sync::sync_portal));
  }
  kubelet::settings k;
  k.node.name = name;
  k.node.address = "192.168.0." + std::to_string(at + 1);
  k.data_dir = "/nowhere";
  k.cgroup_root = "/none/" + name;
  k.status_update = ready_again;
  k.resync = 20s;
  k.leaving = {.limit = settings::networks{}.endpoint_sync_limit,
               .masters = [confirmers] { return confirmers; }};
  k.api = l->api;
  k.pod_informer = l->pods;
  k.service_informer = l->services;
  k.machine = machine(name);
  k.host = runtime::make_simulated_host(k.machine);
  k.files = c_.world.make_pool(l->process, 2);
  k.probes = c_.world.make_pool(l->process, 4);
  k.mounts = k.files;
  k.disk_driver = disks::make_simulated();
  k.runtime_name = "fake"; // containers that are called simulated may die with their node's actors
  k.driver = [on = all_[at].runtime](const engine::actor_time&) {
    return std::shared_ptr<runtime::driver>{on, &on->driver()};
  };
  kernel::tree beside;
  if (changes_)
    changes_(l->process, k, beside);
  auto parts = kubelet::assemble(l->process, k);
  if (more_)
    more_(*l, k, parts, beside);
  l->engine = parts.engine;
  kernel::tree informers;
  informers.children = {informer("pods", kubelet::pods_of(name), *l, l->pods),
                        informer("services", kubelet::services_for(name), *l, l->services)};
  kernel::tree out;
  out.children = {
    {.name = "api",
     .spawn =
       [masters](const kernel::place& where) {
         return client::spawn_failover(where, [masters] { return masters; });
       },
     .slot = l->api.slot()},
    {.name = "informers", .spawn = kernel::subtree(std::move(informers))},
    {.name = "kubelet", .spawn = kernel::subtree(std::move(parts.tree))},
  };
  out.children.insert(out.children.end(), beside.children.begin(), beside.children.end());
  return out;
}

void nodes::start(std::size_t at) {
  auto& n = all_[at];
  if (n.now)
    return;
  auto process =
    c_.world.add({.who = {n.name, kernel::role::node}, .trace_bytes = std::size_t{1} << 16});
  auto l = std::make_shared<node_life>(process);
  ++n.lives;
  l->links =
    std::make_unique<kernel::links>(process, program::link_types(), c_.network.attach(process));
  process->on_fatal([this, at, l = l.get()](const std::string& path, const failure& why) {
    if (!l->doomed)
      c_.to.death(all_[at].name + ": actor " + path + " failed: " + why.message);
    c_.world.after(0ns, [this, at, l] {
      if (all_[at].now.get() == l)
        kill(at, 1s);
    });
  });
  auto started = l->links->start(std::nullopt);
  invariant(static_cast<bool>(started), "a simulated node has links");
  n.now = l;
  l->root = kernel::spawn_supervisor({.process = process}, tree(at, l));
}

void nodes::crash(std::size_t at, duration down) {
  auto& n = all_[at];
  kill(at, down);
  n.runtime = std::make_shared<node_runtime>(c_.world, at, n.lives);
}

void nodes::kill(std::size_t at, duration down) {
  auto& n = all_[at];
  if (!n.now)
    return;
  c_.world.crash(n.now->process);
  c_.network.release(n.name);
  n.now->links->stop();
  c_.network.unplug(n.name);
  past_.push_back(std::move(n.now));
  n.now = nullptr;
  c_.world.after(down, [this, at] { start(at); });
}

bool nodes::kill_an_actor(std::size_t at) {
  if (!up(at))
    return false;
  auto& l = *all_[at].now;
  auto paths = l.process->actors();
  std::erase_if(paths, [](const auto& a) { return a.messages == 0; }); // it has not begun
  if (paths.empty())
    return false;
  auto path = paths[c_.world.random().below(paths.size())].path;
  l.doomed = path.empty() || path == "links";
  return static_cast<bool>(l.process->kill(path));
}

void nodes::set_runtime_away(std::size_t at, bool away) { all_[at].runtime->set_away(away); }

void nodes::check_identities() {
  std::map<std::string, std::string> running; // uids by name
  for (const auto& n : all_) {
    auto there = n.runtime->peek();
    for (const auto& container : there.containers)
      for (const auto& s : there.sandboxes)
        if (container.state == runtime::container_state::running && s.id == container.sandbox_id
            && running.emplace(s.pod.ns + "/" + s.pod.name, s.pod.uid).first->second != s.pod.uid)
          c_.to.violation("two pods named " + s.pod.name + " run at once");
  }
}

std::vector<std::string> nodes::sandboxes(std::size_t at) {
  std::vector<std::string> out;
  for (const auto& s : all_[at].runtime->peek().sandboxes)
    out.push_back(s.pod.uid);
  return out;
}

} // namespace troupe::sim

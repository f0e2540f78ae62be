#include "tests/simulation/growth/node_parts.hpp"

#include "actors/kubelet/kubelet.hpp"
#include "actors/names/names.hpp"
#include "actors/network/network.hpp"
#include "actors/usage/meter.hpp"
#include "config/api/selector.hpp"

namespace troupe::sim::growth {
namespace {

struct no_rules final : netd::proxy {
  result<void> apply(const netd::route_changes& /*changes*/) override { return {}; }
  result<void> verify() override { return {}; }
  result<void> close() override { return {}; }
};

struct no_routes final : netd::pod_network {
  result<void> apply(const netd::node_changes& /*changes*/) override { return {}; }
  result<void> close() override { return {}; }
};

struct no_server final : dns::server_apart {
  std::uint16_t port() const override { return 53; }
  void apply(dns::changes<dns::service> /*news*/) override {}
  void apply(dns::changes<dns::slice> /*news*/) override {}
  void forward(dns::name /*domain*/, std::vector<dns::upstream> /*to*/) override {}
  std::string metrics() const override { return {}; }
  result<bool> revive() override { return false; }
};

template <class Spawn, class With>
kernel::child child_of(const char* name, Spawn spawn, With with) {
  return {.name = name,
          .spawn = [spawn, with](const kernel::place& at) { return spawn(at, with); }};
}

client::informer_actor add_informer(const kernel::process_ptr& process, const kubelet::settings& k,
                                    const char* group, const char* resource, kernel::tree& to) {
  client::informer_settings s{.what = kubelet::services_for(k.node.name), .servers = {k.api}};
  s.what.group = group;
  s.what.resource = resource;
  const kernel::stable<client::informer_actor> handle{process};
  to.children.push_back(child_of(resource, client::spawn_informer, s));
  to.children.back().slot = handle.slot();
  return handle;
}

struct scan_again {
  using local_only = void;
};
using scanner_actor = client::informed_actor::extend<proto::tell<scan_again>>;
struct scanner_state {
  scanner_state() = default;
  std::map<std::string, api::object_ptr> services;
  std::map<std::string, revision> told; // by resource
  std::size_t matches = 0;
};
using scanner_ptr = kernel::self_ptr<scanner_actor, scanner_state>;

void scan(scanner_state& s, const client::informed::news& news) {
  s.told[news.resource] = news.upto;
  for (const auto& event : news.events) {
    if (news.resource == "services") {
      s.services[event.of->meta.name] = event.of;
      continue;
    }
    for (const auto& [name, service] : std::map{s.services})
      s.matches += api::label_selector{}.matches(service->meta.labels) ? 1 : 0;
  }
}

scanner_actor spawn_scanner(const kernel::place& at, const kubelet::settings& k) {
  return kernel::spawn<scanner_actor, scanner_state>(
    at,
    [pods = k.pod_informer,
     services = k.service_informer](scanner_ptr self) -> scanner_actor::behavior_type {
      self->after(0s, scan_again{});
      return {[self](const client::informed& m) { scan(self->state, *m.what); },
              [=](const scan_again&) {
                auto me = caf::actor_cast<client::informed_actor>(self);
                self->tell(pods, client::inform{me, self->state.told["pods"]});
                self->tell(services, client::inform{me, self->state.told["services"]});
                self->after(client::inform_every, scan_again{});
              }};
    });
}

} // namespace

node_rewiring counted_node(ledger& book) {
  return [&book](const kernel::process_ptr& process, kubelet::settings& k, kernel::tree&) {
    book.watch(process);
    const kubelet::settings defaults;
    k.status_update = defaults.status_update;
    k.resync = defaults.resync;
    k.status_report = 1h; // it would fall into some phase; the phase `node` measures such a change
    k.node.max_pods = 999;
    k.watch_logs = [](const std::string&, std::uint64_t) { // no container writes
      return stream::log_watch{[] { return std::set<std::string>{}; }};
    };
    k.mounts = k.files = book.counted(k.files);
    k.probes = book.counted(k.probes);
  };
}

node_additions whole_node(kernel::simulation& world, ledger& book, bool plant) {
  return [&world, &book, plant](const node_life& life, const kubelet::settings& k,
                                const kubelet::assembled& parts, kernel::tree& to) {
    const auto& process = life.process;
    auto slices = add_informer(process, k, "discovery.k8s.io", "endpointslices", to);
    auto all_nodes = add_informer(process, k, "", "nodes", to);
    settings::node with;
    with.resolv_conf = "/dev/null";
    to.children.push_back(child_of(
      "network", network::spawn_network,
      network::network_dependencies{
        .services = k.service_informer,
        .slices = slices,
        .nodes = all_nodes,
        .drivers = {.proxy = std::make_shared<no_rules>(), .pods = std::make_shared<no_routes>()},
        .pool = book.counted(world.make_pool(process)),
        .node = {.node = k.node.name, .cluster_cidr = with.net.pod_cidr}}));
    const kernel::stable<endpoint_sync::rules_actor> rules{process};
    to.children.back().slot = rules.slot();
    life.links->offer(kernel::portal{endpoint_sync::rules_portal, rules.handle()}
                        .accept<endpoint_sync::confirm_rules>({kernel::role::master}));
    auto server = std::make_shared<no_server>();
    to.children.push_back(child_of(
      "dns", names::spawn_names,
      names::names_dependencies{.services = k.service_informer,
                                .slices = slices,
                                .server = server,
                                .follower = std::make_shared<names::follower>(with, server, ""),
                                .files = k.files}));
    to.children.push_back(child_of("meter", usage::spawn_meter,
                                   usage::meter_dependencies{.manager = parts.manager,
                                                             .engine = parts.engine,
                                                             .node = parts.facts,
                                                             .host = k.host,
                                                             .files = k.files}));
    if (plant)
      to.children.push_back(child_of("planted", spawn_scanner, k));
  };
}

} // namespace troupe::sim::growth

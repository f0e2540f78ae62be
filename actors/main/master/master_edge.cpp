// The actors at a master's edge, and what each is given.
#include "actors/api/auth/authorize.hpp"
#include "actors/api/worker/spread.hpp"
#include "actors/chaos/agent/host_body.hpp"
#include "actors/main/master/master_process.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/upkeep/chores.hpp"
#include "actors/main/upkeep/machine.hpp"
#include "actors/main/upkeep/peers.hpp"
#include "actors/usage/gatherer.hpp"
#include "actors/usage/resources.hpp"
#include "config/settings/settings.hpp"

#include <algorithm>

namespace troupe::program {

kernel::child master::front() {
  auto workers = wires_.workers();
  for (auto& one : workers) // Kubernetes' own kubelet renews its lease over HTTPS
    one = api_worker::spread(*host_.process(), {.workers = {one}, .leases = wires_.leases});
  front::front_dependencies front{
    .workers = std::move(workers),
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
    auto peer = kernel::link_name({node, kernel::role::node});
    return host_.links().import <usage::reporter_actor>(peer, usage::portal_name);
  };
  usage::gatherer_dependencies d{wires_.api.back(), authz::internal_user("usage"), reporter};
  d.keep = std::min(d.keep, with_.hpa_period / 2); // each round has new figures
  return {.name = "usage",
          .spawn = [d](const kernel::place& at) { return usage::spawn_gatherer(at, d); },
          .slot = it.slot()};
}

std::vector<join::known_member> master::known_members() {
  using join::role;
  std::vector<join::known_member> out{{.name = with_.name, .role = role::master, .linked = true}};
  for (const auto& l : host_.links().status())
    out.push_back({.name = l.peer.name,
                   .role = l.peer.role == kernel::role::master ? role::master : role::node,
                   .linked = l.up});
  for (const auto& name : masters_->get().voters)
    out.push_back({.name = name, .role = role::master, .voter = true});
  return out;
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
  d.namesakes_of = [this](const std::string& name) {
    return host_.links().import <masters_actor>(name, join::namesakes_portal);
  };
  host_.links().offer(
    kernel::portal{join::namesakes_portal, wires_.masters.handle()}.accept<get_masters>(
      {kernel::role::master}));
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

kernel::child master::members() {
  auto replica = caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address());
  return {.name = "members",
          .spawn = [replica](const kernel::place& at) { return spawn_members_page(at, replica); },
          .slot = members_.slot()};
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

void master::add_debugger(kernel::tree& to) {
  auto leadership = [note = leadership_] { return note->get(); };
  auto replica = caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address());
  to.children.push_back(
    debug::gateway_child({&host_.links(), replica, leadership, is_master()}, debug_));
  to.children.push_back(debug::agent_child(host_.process(), host_.links(), leadership));
}

void master::add_checkup(kernel::tree& to) {
  upkeep::add_machine_checks(with_, checks_);
  checks_.push_back(upkeep::peers_check(host_.process(), host_.links(), with_));
  auto chores = upkeep::chores_of(with_, {.process = host_.process(),
                                          .api = wires_.api.front(),
                                          .replica = wires_.replica,
                                          .ca_hash = secrets_.shared.ca.hash(),
                                          .pause = checkup_.pauser()});
  to.children.push_back(checkup_.child({.all = std::move(checks_),
                                        .chores = std::move(chores),
                                        .period = with_.checkup_period,
                                        .name = with_.name,
                                        .is_master = true,
                                        .api = wires_.api.front(),
                                        .as = authz::internal_user("checkup")}));
}

void master::add_chaos(kernel::tree& to) {
  host_.seams().name_by(is_master());
  auto masters = [board = masters_] {
    auto known = board->get();
    std::vector<chaos::known_master> out;
    for (const auto& m : known.all)
      out.push_back({.name = m.name,
                     .https = {host_of(m.address), known.api_port},
                     .votes = std::ranges::count(known.voters, m.name) > 0});
    return out;
  };
  auto tls = [all = certificates_, ca = ca_of(secrets_)] {
    auto own = all->get().at("peer");
    return pki::tls_context::client({.certificate_pem = own.cert.to_pem(),
                                     .key_pem = own.secret.private_pem(),
                                     .ca_pem = ca,
                                     .check = pki::peer_check::required});
  };
  to.children.push_back(
    chaos::gateway_child({.links = &host_.links(),
                          .api = wires_.api.front(),
                          .leadership = [note = leadership_] { return note->get(); },
                          .masters = masters,
                          .tls = tls},
                         chaos_gateway_));
  chaos::host_facts facts{
    .role = kernel::role::master, .data_dir = with_.data_dir, .seams = host_.seams()};
  facts.api_port = with_.api_port;
  if (!etcd_)
    facts.write_log = [replica = wires_.replica.handle()] {
      kernel::tell(replica, storage::transact{});
    };
  to.children.push_back(
    chaos::agent_child(host_.links(), chaos_agent_, {chaos::make_host_body(std::move(facts))}));
}

} // namespace troupe::program

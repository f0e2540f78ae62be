#include "actors/main/master/master_parts.hpp"

#include "actors/api/aggregation/aggregator.hpp"
#include "actors/api/worker/spread.hpp"
#include "actors/api/worker/worker.hpp"
#include "actors/client/types.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kernel/router.hpp"
#include "actors/kernel/threads.hpp"
#include "actors/kernel/urgency.hpp"
#include "actors/storage/etcd/replica.hpp"
#include "actors/storage/hub.hpp"
#include "config/base/ip_range.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::program {
namespace {

/// One thread is left to the controllers, the scheduler and the front.
std::size_t api_workers(const kernel::process& of) {
  return std::clamp<std::size_t>(kernel::threads_of(of) - 1, 2, 8);
}

/// `to`, and with each message of type M for it the note of who leads is brought up to date.
template <class M, class Handle>
Handle noting_leadership(const kernel::process& in, const master_wires& wires, Handle to) {
  return kernel::make_router<Handle>(
    in, [to, note = wires.leadership.handle()](const caf::mailbox_element& m) {
      if (kernel::content_as<M>(m) != nullptr)
        kernel::tell(note, look_up{});
      return to;
    });
}

/// Sorted addresses of the masters that this one is linked with, and its own.
std::vector<std::string> ready_masters(const std::string& own, const masters_board& masters,
                                       kernel::links& links) {
  std::vector<std::string> up = {own};
  for (const auto& l : links.status())
    if (l.up && l.peer.role == kernel::role::master)
      up.push_back(l.peer.name);
  std::vector<std::string> out;
  auto known = masters.get();
  for (const auto& m : known.all) {
    auto has = [&](const std::vector<std::string>& names) {
      return std::find(names.begin(), names.end(), m.name) != names.end();
    };
    if (has(up) && has(known.voters)) // a learner may be far behind
      out.push_back(host_of(m.address));
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// The replica at NAME=HOST:PORT.
storage::peer_actor peer(const std::string& own, kernel::links& links, const std::string& address) {
  auto name = storage::name_of(address);
  auto at = endpoint_of(address.substr(name.size() + 1));
  if (at && own < name) // of two masters the one with the smaller name dials
    links.dial({name, kernel::role::master}, *at);
  return links.import <storage::peer_actor>(name, storage::peer_portal);
}

/// The board follows the group's members.
void note_members(const raft::configuration& members, log_index since, masters_board& to,
                  std::uint16_t api_port) {
  if (members.members.empty())
    return; // one that joins goes by its settings until it is called
  masters_known now{.since = raw(since), .all = {}, .voters = {}, .api_port = api_port};
  for (const auto& m : members.members) {
    auto peer = read_peer(m.address);
    if (!peer)
      continue;
    if (m.role == raft::member_role::voter)
      now.voters.push_back(peer->name);
    now.all.push_back(std::move(*peer));
  }
  to.set(std::move(now));
}

kernel::child replica_child(const kernel::process_ptr& process, kernel::links& links,
                            const master_wires& wires, master_dependencies& with) {
  const auto& set = with.settings;
  storage::replica_dependencies d;
  d.settings = with.tuning;
  d.settings.raft.self = with.store.self;
  d.settings.raft.seed = process->random("raft")();
  d.settings.tick = set.raft_heartbeat;
  d.settings.raft.election_ticks =
    static_cast<std::uint32_t>(set.election_timeout / set.raft_heartbeat);
  d.settings.compact_after = set.compact_after;
  d.settings.address = set.name + "=" + with_port(set.reached_at(), set.link_port);
  for (const auto& m : set.masters)
    d.settings.masters.push_back(m.name + "=" + m.address);
  d.settings.disk_reserve = set.store_reserve;
  d.health = with.health;
  d.store = std::move(with.store);
  d.writer = with.writer;
  d.reader = with.reader;
  d.hub = noting_leadership<storage::leader_changed>(
    *process, wires, caf::actor_cast<storage::hub_feed_actor>(wires.hub.slot().address()));
  d.scope = noting_leadership<kernel::leading>(*process, wires, wires.scope.handle());
  d.peer = [own = set.name, &links](member_id, const std::string& address) {
    return peer(own, links, address);
  };
  d.call = [&links, found = with.found](const std::string& address) {
    auto name = storage::name_of(address);
    auto moved = found->get()[name];
    if (auto at = endpoint_of(moved.empty() ? address.substr(name.size() + 1) : moved))
      links.call({name, kernel::role::master}, *at);
  };
  d.members = [board = with.masters, port = set.api_port, note = wires.leadership.handle()](
                const raft::configuration& members, log_index since) {
    note_members(members, since, *board, port);
    kernel::tell(note, look_up{}); // the leader may have a name now
  };
  d.removed = with.removed;
  d.trim = with.trim;
  return {.name = "replica",
          .restart = kernel::restart::never, // its death ends the process
          .spawn =
            [d, home = links.home()](const kernel::place& at) {
              return storage::spawn_replica(at.with_home(home), d).local;
            },
          .slot = wires.replica.slot()};
}

/// The board follows etcd's list of masters; of two the one with the smaller name dials.
void note_etcd_masters(const std::map<std::string, std::string>& all, revision since,
                       masters_board& to, kernel::links& links, const settings::master& own) {
  masters_known now{.since = raw(since), .all = {}, .voters = {}, .api_port = own.api_port};
  for (const auto& [name, address] : all) {
    now.voters.push_back(name);
    now.all.push_back({name, address});
    if (auto at = endpoint_of(address); at && own.name < name)
      links.dial({name, kernel::role::master}, *at);
  }
  to.set(std::move(now));
}

kernel::child etcd_child(kernel::links& links, const master_wires& wires,
                         const master_dependencies& with) {
  const auto& set = with.settings;
  storage::etcd_dependencies d;
  d.settings.name = set.name;
  d.settings.address = with_port(set.reached_at(), set.link_port);
  for (const auto& m : set.masters)
    if (m.name == set.name)
      d.settings.address = m.address;
  d.settings.prefix = set.etcd_prefix;
  d.settings.lease = set.etcd_lease;
  d.settings.compact_after = set.compact_after;
  d.settings.compacts = set.etcd_compaction;
  d.cluster = with.etcd;
  d.keys = with.store.keys;
  d.hub = caf::actor_cast<storage::hub_feed_actor>(wires.hub.slot().address());
  d.scope = wires.scope;
  d.masters = [board = with.masters, own = set,
               &links](const std::map<std::string, std::string>& all, revision since) {
    note_etcd_masters(all, since, *board, links, own);
  };
  d.removed = with.removed;
  return {
    .name = "replica",
    .restart = kernel::restart::never, // its death ends the process
    .spawn = [d](const kernel::place& at) { return storage::spawn_etcd_replica(at, d).local; },
    .slot = wires.replica.slot()};
}

authn::oidc_issuer oidc_rules(const settings::master& set) {
  return {.issuer = set.oidc_issuer,
          .client = set.oidc_client,
          .user_claim = set.oidc_user_claim,
          .user_prefix = set.oidc_user_prefix,
          .groups_claim = set.oidc_groups_claim,
          .groups_prefix = set.oidc_groups_prefix,
          .required = set.oidc_claims,
          .algorithms = set.oidc_algorithms};
}

kernel::tree api_tree(const master_wires& wires, const master_dependencies& with) {
  const auto& set = with.settings;
  api_worker::dependencies api{.replica = wires.replica,
                               .hub = wires.hub,
                               .catalog = with.catalog,
                               .pages = std::make_shared<const api_worker::documents>(with.version),
                               .set = {}};
  api.kinds = with.kinds ? with.kinds : std::make_shared<pipeline::served_kinds>(with.catalog);
  api.tokens = with.tokens;
  api.admission = with.admission;
  api.flows = with.flows;
  api.counts = with.counts;
  api.clients = with.clients;
  api.aggregated = with.aggregated;
  api.proxies = {set.proxy_names, set.proxy_user, set.proxy_groups, set.proxy_extra};
  const auto seats = set.max_requests + set.max_mutating;
  api.seats = seats / static_cast<std::uint32_t>(wires.api.size());
  api.elsewhere = {"/metrics", "/troupe/"};
  api.set.service_cidr = set.net.service_cidr;
  api.set.pod_cidr = set.net.pod_cidr;
  api.set.second_service_cidr = set.net.second_service_cidr;
  api.set.second_pod_cidr = set.net.second_pod_cidr;
  api.set.dns_address = set.net.dns_address;
  api.set.api_hosts = {set.advertise_address, host_of(set.public_endpoint), set.virtual_ip};
  api.set.node_port_first = set.net.node_ports.first;
  api.set.node_port_last = set.net.node_ports.last;
  api.set.not_ready_toleration_seconds =
    std::chrono::duration_cast<std::chrono::seconds>(set.toleration).count();
  api.set.unreachable_toleration_seconds = api.set.not_ready_toleration_seconds;
  api.set.one_of_a_kind = with.etcd != nullptr;
  kernel::tree out;
  if (with.get && !set.oidc_issuer.empty()) {
    auto keys = std::make_shared<authn::oidc_keys_board>();
    api.issuer = std::make_shared<const api_worker::oidc>(
      api_worker::oidc{.rules = oidc_rules(set), .keys = keys, .fetcher = wires.issuer});
    api_worker::issuer_dependencies d{.issuer = set.oidc_issuer, .get = with.get, .board = keys};
    out.children.push_back(
      {.name = "issuer",
       .spawn = [d](const kernel::place& at) { return api_worker::spawn_issuer(at, d); },
       .slot = wires.issuer.slot()});
  }
  for (std::size_t i = 0; i < wires.api.size(); ++i)
    out.children.push_back(
      {.name = "worker-" + std::to_string(i),
       .spawn = [api](const kernel::place& at) { return api_worker::spawn_api(at, api); },
       .slot = wires.api[i].slot()});
  api.for_leases = true;
  api.seats = seats;
  out.children.push_back(
    {.name = "leases",
     .spawn = [api](const kernel::place& at) { return api_worker::spawn_api(at, api); },
     .slot = wires.leases.slot()});
  if (with.clients && with.aggregated) {
    aggregation::aggregator_dependencies d{wires.replica, wires.hub,       wires.api.front(),
                                           with.clients,  with.aggregated, api.proxies};
    out.children.push_back(
      {.name = "aggregator",
       .spawn = [d](const kernel::place& at) { return aggregation::spawn_aggregator(at, d); }});
  }
  out.children.insert(out.children.end(), with.edge.begin(), with.edge.end());
  return out;
}

/// Tokens that stand in Secrets: each holds for as long as its Secret is there.
account_tokens::make_token account_token_maker(const authn::token_authority_ptr& by) {
  if (!by)
    return {};
  return [by](const api::metadata& secret, const std::string& account, const std::string& uid,
              instant now) {
    constexpr std::chrono::hours for_ever{24 * 365 * 100};
    return authn::issue(*by, {.ns = secret.ns,
                              .account = {account, uid},
                              .secret = authn::reference{secret.name, secret.uid},
                              .audiences = by->audiences,
                              .id = secret.uid,
                              .issued = now,
                              .expires = now + for_ever});
  };
}

} // namespace

master_wires::master_wires(const kernel::process_ptr& p)
    : replica(p), hub(p), raw(p), raw_watch(p), scope(p), masters(p), issuer(p), leases(p)
    , leadership(p) {
  for (std::size_t i = 0; i < api_workers(*p); ++i)
    api.emplace_back(p);
}

std::vector<client::api_actor> master_wires::workers() const {
  std::vector<client::api_actor> out;
  for (const auto& a : api)
    out.push_back(a.handle());
  return out;
}

kernel::tree master_tree(const kernel::process_ptr& process, kernel::links& links,
                         const master_wires& wires, master_dependencies with) {
  if (!with.masters)
    with.masters = make_masters_board(with.settings);
  storage::hub_dependencies hub{
    .replica = wires.replica, .feeder = {}, .reader = with.reader, .limits = {}, .bugs = {}};
  hub.limits.sparse = with.etcd != nullptr;
  if (!with.etcd)
    hub.feeder = caf::actor_cast<storage::feeder_actor>(wires.replica.slot().address());
  kernel::tree out;
  out.children = {
    {.name = "hub",
     .spawn =
       [hub](const kernel::place& at) {
         return kernel::put_first(storage::spawn_watch_hub(at, hub).hub);
       },
     .slot = wires.hub.slot()},
    with.etcd ? etcd_child(links, wires, with) : replica_child(process, links, wires, with),
    {.name = "raw",
     .spawn =
       [replica = wires.replica.handle(), home = links.home()](const kernel::place& at) {
         return storage::spawn_raw(at.with_home(home), replica);
       },
     .slot = wires.raw.slot()},
    {.name = "raw-watch",
     .spawn =
       [hub = wires.hub.handle(), home = links.home()](const kernel::place& at) {
         return storage::spawn_raw_watch(at.with_home(home), hub);
       },
     .slot = wires.raw_watch.slot()},
    {.name = "masters",
     .spawn = [board = with.masters](const kernel::place& at) { return spawn_masters(at, board); },
     .slot = wires.masters.slot()},
    {.name = "api", .spawn = kernel::subtree(api_tree(wires, with))},
  };
  control_plane_dependencies plane{
    .settings = with.settings,
    .api = wires.workers(),
    .leases = wires.leases,
    .replica = wires.replica,
    .note = wires.leadership.slot(),
    .note_every = with.etcd ? duration{100ms} : duration{2s}, // the built-in replica says when
    .catalog = with.catalog,
    .ca_pem = with.ca_pem,
    .leadership = with.leadership,
    .masters = with.masters,
    .ready_masters = [own = with.settings.name, board = with.masters,
                      &links] { return ready_masters(own, *board, links); },
    .scope = with.scope,
    .sign = with.sign,
    .authentication = with.authentication,
    .account_token = account_token_maker(with.tokens),
    .controllers = with.controllers,
    .schedules = with.schedules};
  kernel::portal api{client::api_portal,
                     api_worker::spread(*process, {.workers = wires.workers(),
                                                   .watching = wires.api.size() / 2,
                                                   .leases = wires.leases})};
  client::accept_all(api);
  links.offer(std::move(api));
  add_control_plane(out, process, links, plane, wires.scope.slot());
  return out;
}

void offer_portals(kernel::links& links, const master_wires& wires) {
  links.offer(
    storage::portal_of(caf::actor_cast<storage::peer_actor>(wires.replica.slot().address())));
  kernel::portal raw{storage::raw_portal, wires.raw.handle()};
  raw.accept<storage::commit_raw>({kernel::role::master})
    .accept<storage::read_raw>({kernel::role::master})
    .accept<storage::list_raw>({kernel::role::master});
  links.offer(std::move(raw));
  links.offer(storage::raw_watch_portal_of(wires.raw_watch.handle()));
  kernel::portal masters{masters_portal, wires.masters.handle()};
  masters.accept<get_masters>({kernel::role::master, kernel::role::node});
  links.offer(std::move(masters));
  links.subscribe(caf::actor_cast<kernel::link_subscriber>(wires.replica.slot().address()));
}

masters_board_ptr make_masters_board(const settings::master& with) {
  masters_known now{.since = 0, .all = with.masters, .voters = {}, .api_port = with.api_port};
  for (const auto& m : with.masters)
    now.voters.push_back(m.name);
  return std::make_shared<masters_board>(std::move(now));
}

std::vector<std::string> founders_of(const settings::master& with) {
  std::vector<std::string> out;
  bool founds = false;
  for (const auto& m : with.masters) {
    founds |= m.name == with.name;
    out.push_back(m.name + "=" + m.address);
  }
  return founds ? out : std::vector<std::string>{};
}

result<kernel::endpoint> endpoint_of(const std::string& address) {
  auto colon = address.rfind(':');
  std::uint16_t port = 0;
  const auto* end = address.data() + address.size();
  if (colon != std::string::npos && colon > 0) {
    auto [stop, error] = std::from_chars(address.data() + colon + 1, end, port);
    if (error == std::errc{} && stop == end && port > 0)
      return kernel::endpoint{host_of(address), port};
  }
  return failure{.reason = reason::invalid,
                 .message = "read the address '" + address + "': it must be HOST:PORT"};
}

} // namespace troupe::program

#include "actors/main/master/control_plane.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/policy/inspection.hpp"
#include "actors/api/policy/keeper.hpp"
#include "actors/api/worker/spread.hpp"
#include "actors/controllers/controllers.hpp"
#include "actors/controllers/endpoint_sync/confirmer.hpp"
#include "actors/controllers/endpoint_sync/gate.hpp"
#include "actors/controllers/node_health/watcher.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/controllers/volumes/kinds.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kernel/links/names.hpp"
#include "actors/kernel/urgency.hpp"
#include "actors/main/master/bootstrap.hpp"
#include "actors/scheduler/scheduler.hpp"

namespace troupe::program {
namespace {

leadership_note_actor::behavior_type
keep_note(kernel::self_ptr<leadership_note_actor, kernel::stateless> self,
          const storage::replica_actor& of, const std::shared_ptr<leadership_note>& to,
          const node_health::watcher_actor& watcher, duration every) {
  self->after(1ms, look_up{.regular = true});
  return {[=](const look_up& m) {
    if (m.regular)
      self->after(every, m);
    self->ask(of, storage::get_leadership{}, 1s).then([=](result<storage::leadership> l) {
      if (!l)
        return;
      auto another_term = l->term != to->get().term;
      to->set(std::move(*l));
      if (another_term)
        self->tell(watcher, node_health::look_round{});
    });
  }};
}

/// Everything that acts on the cluster, and only while this master leads.
kernel::tree leader_tree(const kernel::process& process, const control_plane_dependencies& with,
                         control::warm& informers, const control::suspects_ptr& suspects,
                         const scheduler::scheduler_actor& decides,
                         const endpoint_sync::sync_actor& confirmer) {
  const auto& set = with.settings;
  // The first worker has the informers and the bindings; the controllers share the others.
  auto api = api_worker::spread(process, {.workers = {with.api.begin() + 1, with.api.end()}});
  bootstrap_dependencies bootstrap{.api = api,
                                   .net = set.net,
                                   .api_port = set.api_port,
                                   .ready_masters = with.ready_masters,
                                   .authentication = with.authentication};
  kernel::tree out;
  out.children = {
    // Leases change all the time, and a new leader gives each node its full grace anyway.
    informers.while_leading(control::of::leases, with.leases),
    {.name = "bootstrap",
     .spawn = [bootstrap](const kernel::place& at) { return spawn_bootstrap(at, bootstrap); }},
    {.name = "policy",
     .spawn = [api](const kernel::place& at) { return policy::spawn_keeper(at, api); }}};
  control::reconciler_settings inspects{.what = policy::inspection(),
                                        .informers = {},
                                        .api = api,
                                        .user = authz::internal_user("controllers")};
  for (const auto& of : inspects.what.reads)
    inspects.informers.emplace(of, informers.of(of));
  out.children.push_back({.name = inspects.what.name, .spawn = [inspects](const kernel::place& at) {
                            return control::spawn_reconciler(at.with_mailbox(8192), inspects);
                          }});
  auto gate = [confirmer, limit = set.net.endpoint_sync_limit](control::registration& of) {
    if (limit > 0s)
      endpoint_sync::gate_rollouts(of, confirmer, limit);
  };
  control::add_controllers(out, informers,
                           {.settings = std::make_shared<const settings::master>(set),
                            .chosen = with.controllers,
                            .api = api,
                            .user = authz::internal_user("controllers"),
                            .catalog = with.catalog,
                            .suspects = suspects,
                            .ca = with.ca_pem,
                            .sign = with.sign,
                            .account_token = with.account_token,
                            .adapt = gate});
  scheduler::binder_settings binder{
    .scheduler = decides, .api = with.api.front(), .user = authz::internal_user("scheduler")};
  if (with.schedules)
    out.children.push_back({.name = "binder", .spawn = [binder](const kernel::place& at) {
                              return scheduler::spawn_binder(at, binder);
                            }});
  out.children.insert(out.children.end(), with.scope.begin(), with.scope.end());
  // A controller that cannot go on is started again for as long as this master leads.
  out.tolerance = {.deaths = 100, .within = 10s};
  return out;
}

/// On every master: which nodes it has lost sight of, told to the others.
kernel::child watcher_child(const kernel::stable<node_health::watcher_actor>& watcher,
                            kernel::links& links, const control_plane_dependencies& with,
                            const control::suspects_ptr& suspects) {
  kernel::portal portal{node_health::watcher_portal, watcher.handle()};
  portal.accept<node_health::lost_sight>({kernel::role::master});
  links.offer(std::move(portal));
  links.subscribe(caf::actor_cast<kernel::link_subscriber>(watcher.slot().address()));
  auto others = [own = with.settings.name, board = with.masters, &links] {
    std::map<std::string, node_health::watcher_actor> out;
    for (const auto& m : board->get().all)
      if (m.name != own)
        out.emplace(m.name,
                    links.import <node_health::watcher_actor>(m.name, node_health::watcher_portal));
    return out;
  };
  node_health::watcher_settings s{.self = with.settings.name,
                                  .masters = others,
                                  .board = suspects,
                                  .term = [note = with.leadership] { return note->get().term; }};
  s.report_of = [&links](const kernel::identity& node) {
    return links.import <node_health::report_actor>(kernel::link_name(node),
                                                    node_health::report_portal);
  };
  return {.name = "node-watcher",
          .spawn = [s](const kernel::place& at) { return node_health::spawn_watcher(at, s); },
          .slot = watcher.slot()};
}

/// On every master: tells pods and rollouts when the nodes' service rules are as they need them.
kernel::child confirmer_child(const kernel::stable<endpoint_sync::sync_actor>& confirmer,
                              kernel::links& links, control::warm& informers, duration limit) {
  using namespace endpoint_sync;
  links.offer(
    kernel::portal{sync_portal, confirmer.handle()}.accept<await_rules>({kernel::role::node}));
  const confirmer_settings s{
    .services = informers.of(control::of::services),
    .slices = informers.of(control::of::endpoint_slices),
    .rules_of =
      [&links](const kernel::identity& node) {
        return links.import <rules_actor>(kernel::link_name(node), rules_portal);
      },
    .follow_links =
      [&links, who = confirmer.slot()] {
        links.subscribe(caf::actor_cast<kernel::link_subscriber>(who.address()));
      },
    .limit = limit};
  return {
    .name = "endpoint-sync",
    .spawn = [s](const kernel::place& at) { return spawn_confirmer(at.with_mailbox(8192), s); },
    .slot = confirmer.slot()};
}

} // namespace

void add_control_plane(kernel::tree& to, const kernel::process_ptr& process, kernel::links& links,
                       const control_plane_dependencies& with, const kernel::stable_slot& scope) {
  namespace of = control::of;
  control::warm informers{process, {with.api.front()}, authz::internal_user("informers")};
  auto suspects = std::make_shared<control::suspects_board>();
  kernel::stable<scheduler::scheduler_actor> decides{process};
  scheduler::scheduler_settings s{.nodes = informers.of(of::nodes),
                                  .pods = informers.of(of::pods),
                                  .namespaces = informers.of(of::namespaces),
                                  .budgets = informers.of(of::disruption_budgets),
                                  .claims = informers.of(persistent::claims),
                                  .volumes = informers.of(persistent::volumes),
                                  .storage_classes = informers.of(persistent::classes),
                                  .csi_drivers = informers.of(persistent::drivers),
                                  .csi_nodes = informers.of(persistent::csi_nodes),
                                  .capacities = informers.of(persistent::capacities)};
  s.core.affinity_pull = static_cast<std::int32_t>(with.settings.hard_affinity_weight);
  s.core.score_percentage = with.settings.score_percentage;
  s.core.waiting.first_pause = with.settings.backoff_initial;
  s.core.waiting.longest_pause = with.settings.backoff_max;
  const kernel::stable<endpoint_sync::sync_actor> confirmer{process};
  auto leader = leader_tree(*process, with, informers, suspects, decides, confirmer);
  std::optional<kernel::child> confirms;
  if (const auto limit = with.settings.net.endpoint_sync_limit; limit > 0s)
    confirms = confirmer_child(confirmer, links, informers, limit);
  const kernel::stable<node_health::watcher_actor> watcher{process};
  to.children.push_back({.name = "leadership",
                         .spawn =
                           [from = with.replica, note = with.leadership, told = watcher.handle(),
                            every = with.note_every](const kernel::place& at) {
                             return kernel::put_first(
                               kernel::spawn<leadership_note_actor, kernel::stateless>(
                                 at, keep_note, from, note, told, every));
                           },
                         .slot = with.note});
  to.children.push_back(informers.child()); // of all that was asked for so far
  to.children.push_back(watcher_child(watcher, links, with, suspects));
  if (confirms)
    to.children.push_back(std::move(*confirms));
  to.children.push_back({.name = "scheduler",
                         .spawn =
                           [s](const kernel::place& at) {
                             return scheduler::spawn_scheduler(at.with_mailbox(8192), s);
                           },
                         .slot = decides.slot()});
  to.children.push_back(
    {.name = "leader", .spawn = kernel::leader_scope(std::move(leader)), .slot = scope});
}

} // namespace troupe::program

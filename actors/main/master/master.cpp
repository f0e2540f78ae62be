#include "actors/main/master/master.hpp"

#include "actors/api/admission/chain.hpp"
#include "actors/api/worker/timed_admission.hpp"
#include "actors/chaos/agent/host_body.hpp"
#include "actors/main/master/master_process.hpp"
#include "actors/main/master/observers.hpp"
#include "actors/main/master/trace_export.hpp"
#include "actors/main/node/node_network.hpp"
#include "actors/main/process/pages.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/upkeep/peers.hpp"
#include "actors/storage/open_disk.hpp"
#include "config/pki/files.hpp"
#include "runtime/host/memory.hpp"
#include "runtime/host/open_files.hpp"

#include <caf/scoped_actor.hpp>

#include <filesystem>
#include <iostream>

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

} // namespace

result<kernel::tree> master::tree(bool schedules) {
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
  edge.push_back(registrar());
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
    OR_RETURN(opened, storage::open_disk({.directory = with_.data_dir + "/store",
                                          .cluster = with_.cluster,
                                          .member = with_.name,
                                          .number = with_.number,
                                          .founders = founders_of(with_),
                                          .keys = keys},
                                         host_.seams().files()));
    if (!opened.damage.empty())
      std::cerr << "troupe: " << opened.damage
                << "; that file is left as it is, and the other masters are asked to take "
                << with_.name << " in again" << std::endl;
  }
  member_ = opened.self;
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
     .schedules = schedules,
     .get = std::move(get),
     .kinds = kinds_,
     .admission = std::make_shared<const pipeline::admission_chain>(std::move(timed)),
     .counts = meters_,
     .flows = flows_,
     .etcd = etcd_,
     .clients = clients_,
     .aggregated = aggregated_,
     .found = found_});
}

void master::keep_addresses(address::follower* own) {
  addresses_ = address::keep_master(
    with_, {host_.links(), masters_, ca_of(secrets_), own, [this] { host_.stop(); }},
    {.process = host_.process(),
     .api = wires_.api.front(),
     .replica = caf::actor_cast<storage::peer_actor>(wires_.replica.slot().address()),
     .self = member_,
     .leads = [note = leadership_] { return note->get().here; },
     .found = found_},
    checks_);
}

/// Another one leads first, then those who wait here get their answers: a stop in order fails no
/// request. What was noted of them is sent last.
void master::leave(caf::actor_system& system) {
  caf::scoped_actor self{system};
  auto replica = caf::actor_cast<storage::leaving_actor>(wires_.replica.slot().address());
  wait_for<storage::handed_over>(self, replica, storage::hand_over{},
                                 2 * with_.election_timeout); // the replica's bound is one
  stop_https();
  addresses_.reset(); // the virtual IP moves once its connections are closed
  if (observers_->webhook)
    wait_for<front::rest_sent>(self, audit_.handle(), front::send_rest{}, last_events_within);
}

result<int> master::run(bool schedules, address::follower* own) {
  checks_.push_back(ports_check(with_.reached_at(), {with_.api_port, with_.link_port}));
  checks_.push_back(host_.link_check());
  OR_RETURN(auto t, tree(schedules));
  add_debugger(t);
  add_chaos(t);
  t.children.push_back(upkeep::profile_child(host_.process(), host_.links(), with_));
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
  keep_addresses(own);
  add_checkup(t);
  auto code = host_.run(std::move(t), [this](caf::actor_system& system) { leave(system); });
  checkup_.stop();
  stop_https(); // if a death ended it
  return code;
}

result<int> run_master(const settings::master& with, bool schedules, address::follower* own) {
  runtime::allow_many_open_files(); // a watch is a connection
  if (std::filesystem::exists(removal_file(with))) {
    std::cerr << "troupe: start the master " << with.name << ": it was removed from the cluster ("
              << removal_file(with) << "); to take part again it joins with an empty data directory"
              << std::endl;
    return removed_exit_code;
  }
  chaos::wait_while_down(with.data_dir);
  OR_RETURN(auto s, load_secrets(with));
  master m{with, std::move(s)};
  return m.run(schedules, own);
}

} // namespace troupe::program

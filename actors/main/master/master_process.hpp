// All that a master's process holds. For this folder only: others call run_master.
#pragma once

#include "actors/api/aggregation/directory.hpp"
#include "actors/api/front/front.hpp"
#include "actors/api/front/webhook.hpp"
#include "actors/api/outbound/clients.hpp"
#include "actors/chaos/agent/gateway.hpp"
#include "actors/checkup/checkup.hpp"
#include "actors/console/usher.hpp"
#include "actors/debug/gateway.hpp"
#include "actors/main/address/keepers.hpp"
#include "actors/main/certificates/registrar.hpp"
#include "actors/main/join/door.hpp"
#include "actors/main/master/backups.hpp"
#include "actors/main/master/etcd_store.hpp"
#include "actors/main/master/https_get.hpp"
#include "actors/main/master/kubelet_clients.hpp"
#include "actors/main/master/master_parts.hpp"
#include "actors/main/master/master_secrets.hpp"
#include "actors/main/master/members.hpp"
#include "actors/main/master/renewal/keeper.hpp"
#include "actors/main/master/status.hpp"
#include "actors/main/process/cores.hpp"
#include "actors/main/process/host_process.hpp"
#include "actors/main/process/trace_of_all.hpp"
#include "config/base/finding.hpp"

namespace troupe::program {

/// A master that is being assembled; lives until the program ends.
class master {
public:
  master(const settings::master& with, secrets s)
      : with_(with)
      , secrets_(std::move(s))
      , host_({.who = {with.name, kernel::role::master},
               .actor_threads = actor_threads_for(with.actor_threads, usable_cores()),
               .trace_bytes = with.trace_bytes,
               .trace = trace_options(with.data_dir, with.trace_retention, with.trace_size,
                                      with.store_reserve),
               .link = with.link,
               .credential = secrets_.own.peer,
               .newest = peer_,
               .ca_pem = ca_of(secrets_)})
      , wires_(host_.process())
      , front_(host_.process())
      , audit_(host_.process())
      , door_(host_.process())
      , usher_(host_.process())
      , renewer_(host_.process())
      , members_(host_.process())
      , backups_(host_.process())
      , trace_(host_.process())
      , masters_(make_masters_board(with)) {}

  result<int> run(bool schedules, address::follower* own);

private:
  // master.cpp
  result<kernel::tree> tree(bool schedules);
  void keep_addresses(address::follower* own);
  void leave(caf::actor_system& system);

  // master_edge.cpp
  kernel::child front();
  kernel::child gatherer();
  std::vector<join::known_member> known_members();
  kernel::child door();
  kernel::child usher();
  kernel::child members();
  kernel::child backups();
  void add_debugger(kernel::tree& to);
  void add_chaos(kernel::tree& to);
  void add_checkup(kernel::tree& to);

  // master_pages.cpp
  master_status status() const;
  kernel::master_test is_master() const;
  trace_of_all_dependencies trace_everywhere();
  std::vector<front::page_entry> pages();

  // master_tls.cpp
  kernel::child renewer();
  kernel::child registrar();
  kernel::child keeper();
  std::map<std::string, std::string> reserved_addresses() const;
  std::vector<front::page_entry> certificate_pages();
  void use(const std::string& name, const pki::credential& now);
  result<pki::tls_context> serving(const pki::credential& own) const;
  result<void> start_https();
  result<void> start_console();
  void stop_https();

  settings::master with_;
  secrets secrets_;
  std::shared_ptr<board<std::optional<pki::credential>>> peer_ =
    std::make_shared<board<std::optional<pki::credential>>>();
  renewal::certificates_ptr certificates_ = std::make_shared<renewal::certificates_board>(
    renewal::certificates{{"apiserver", secrets_.own.serving},
                          {"peer", secrets_.own.peer},
                          {"front-proxy-client", secrets_.shared.front_proxy}});
  std::shared_ptr<etcd::cluster> etcd_; // ends after all actors
  host_process host_;
  master_wires wires_;
  kernel::stable<front::front_actor> front_;
  kernel::stable<front::webhook_actor> audit_;
  kernel::stable<join::door_actor> door_;
  kernel::stable<console::usher_actor> usher_;
  kernel::stable<renewal::renewer_actor> renewer_;
  kernel::stable<renewal::registrar_actor> registrar_{host_.process()};
  kernel::stable<members_page_actor> members_;
  kernel::stable<debug::gateway_actor> debug_{host_.process()};
  kernel::stable<chaos::gateway_actor> chaos_gateway_{host_.process()};
  kernel::stable<chaos::agent_actor> chaos_agent_{host_.process()};
  kernel::stable<backup_page_actor> backups_;
  kernel::stable<trace_reader_actor> trace_;
  std::shared_ptr<kernel::blocking_pool> reader_ = kernel::make_blocking_pool("reader", 1);
  masters_board_ptr masters_;
  std::shared_ptr<storage::health_board> health_ = std::make_shared<storage::health_board>();
  schema::catalog_ptr catalog_ = schema::built_in();
  std::shared_ptr<pipeline::served_kinds> kinds_ =
    std::make_shared<pipeline::served_kinds>(catalog_);
  std::shared_ptr<leadership_note> leadership_ = std::make_shared<leadership_note>();
  kubelet_clients kubelets_{secrets_.own.peer, peer_, ca_of(secrets_)};
  std::shared_ptr<outbound::clients> clients_ =
    std::make_shared<outbound::clients>(outbound::credentials{
      .to_kubelets = [all = certificates_] { return all->get().at("peer"); },
      .front_proxy = [all = certificates_] { return all->get().at("front-proxy-client"); },
      .cluster_ca = ca_of(secrets_),
      .machine_authorities = [] { return read_ca_bundle({}); }});
  std::shared_ptr<aggregation::directory> aggregated_ = std::make_shared<aggregation::directory>();
  std::shared_ptr<fairness::board> flows_ = std::make_shared<fairness::board>();
  std::shared_ptr<meters::access> meters_ = std::make_shared<meters::access>();
  front::observers_ptr observers_ = std::make_shared<front::observers>();
  checkup::checks checks_; // its parts add theirs while it is assembled
  std::unique_ptr<http::server> https_;
  std::unique_ptr<http::server> console_; // null: no port of its own
  member_id member_{};                    // in Raft's group; 0: the store is etcd
  address::found_ptr found_ = std::make_shared<address::found_board>();
  std::unique_ptr<address::keeper> addresses_;
  checkup::examiner checkup_;             // ends before what its checks use
};

} // namespace troupe::program

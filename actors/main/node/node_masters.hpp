// A node and its masters: links to all of them, the balancer in front of them, and the list that is
// kept for the next start.
#pragma once

#include "actors/client/failover.hpp"
#include "actors/controllers/endpoint_sync/protocol.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/master/renewal/renewer.hpp"
#include "config/settings/node.hpp"
#include "netd/balancer/balancer.hpp"

#include <memory>
#include <optional>
#include <string>

namespace troupe::program {

/// What the node's process is called, by the masters that it knew last.
std::string last_process_name(const settings::node& with);

/// Lives as long as the node.
class node_masters {
public:
  /// Dials the masters of the settings and those that were known last time; starts the balancer if
  /// the settings want one (a port that is taken is told on standard error, and is tried again).
  /// A master of this machine that has the same port goes first: until it listens, there is none.
  static result<std::unique_ptr<node_masters>>
  start(const settings::node& with, const std::string& ca_pem, kernel::links& links);
  node_masters(const settings::node& with, kernel::links& links, masters_known first);
  node_masters(const node_masters&) = delete;
  node_masters& operator=(const node_masters&) = delete;

  /// Handles of their APIs, for the failover.
  client::api_servers servers() const;
  masters_known known() const { return board_->get(); }
  const masters_board_ptr& masters() const { return board_; }
  /// Where masters were found while none had a link. From any thread.
  void found(std::vector<settings::peer> all) { found_.set(std::move(all)); }
  /// Who signs certificates.
  std::vector<renewal::renewer_actor> renewers() const;
  /// Who knows how far the nodes' service rules have come.
  std::vector<endpoint_sync::sync_actor> confirmers() const;
  /// Keeps everything up to date. `named` is told regularly what this process should be called.
  kernel::child follower(std::function<void(const std::string&)> named);

private:
  void serve();
  void take_found();
  void change(const masters_known& before, const masters_known& now);

  settings::node with_;
  kernel::links& links_;
  masters_board_ptr board_;
  board<std::vector<settings::peer>> found_;
  std::optional<std::string> unserved_; // the CA, as PEM, while the balancer is still to start
  bool told_of_port_ = false;
  std::unique_ptr<balancer::balancer> balancer_;
};

} // namespace troupe::program

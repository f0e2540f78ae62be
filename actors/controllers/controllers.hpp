// All of this folder for a master: the informers, warm on every master, and the controllers, which
// live in the leader scope.
//
//   control::warm informers{process, api, user};
//   control::add_controllers(leader_tree, informers, {...});   // inside of the scope
//   master_tree.children.push_back(informers.child());         // outside, once all are asked for
#pragma once

#include "actors/controllers/registrations.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::control {

/// One informer for each resource that somebody reads, with a handle that survives its restarts.
class warm {
public:
  warm(kernel::process_ptr process, std::vector<client::api_actor> servers, api::user user)
      : process_(std::move(process)), servers_(std::move(servers)), user_(std::move(user)) {}

  /// Made when it is asked for first.
  client::informer_actor of(const resource& r);
  /// Those that were asked for, as children "informers/NAME".
  kernel::child child() const;
  /// Takes one out of them that is not worth keeping warm: for the leader scope, before its
  /// readers. It watches at `server`, and goes before other actors.
  kernel::child while_leading(const resource& r, const client::api_actor& server);

private:
  kernel::process_ptr process_;
  std::vector<client::api_actor> servers_;
  api::user user_;
  std::map<resource, kernel::stable<client::informer_actor>> all_;
  std::vector<resource> cold_;
};

/// One actor for each row of the table that `with.chosen` has. `with.informers` need not be set.
void add_controllers(kernel::tree& to, warm& informers, const dependencies& with);

} // namespace troupe::control

// What a master offers its controllers, and the functions that make them: one for each row of
// table.def. A registration is a value made anew for every incarnation of its actor: what it
// remembers between plans goes with it.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/account_tokens/plan.hpp"
#include "actors/controllers/certificates/plan.hpp"
#include "actors/controllers/collector/custom.hpp"
#include "actors/controllers/selection.hpp"
#include "actors/controllers/shell/registration.hpp"
#include "config/base/board.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>

namespace troupe::schema {
class catalog;
}
namespace troupe::settings {
struct master;
}

namespace troupe::control {

/// Which nodes are suspect, shared by the one who finds out and the endpoint controllers.
struct suspects_note {
  std::set<std::string> nodes;
  bool suspended = false;
  std::set<std::string> seen{}; // while suspended: nodes that this master has a link to
  bool operator==(const suspects_note&) const = default;
};
using suspects_board = board<suspects_note>;
using suspects_ptr = std::shared_ptr<suspects_board>;

/// Each controller takes of it what it needs.
struct dependencies {
  std::shared_ptr<const settings::master> settings{};
  selection chosen{}; // which controllers run, for those that are several in one actor
  client::api_actor api{};
  api::user user{};                                       // as whom they write
  std::map<resource, client::informer_actor> informers{}; // of what the controller reads
  std::shared_ptr<const schema::catalog> catalog{};       // the built-in kinds
  suspects_ptr suspects{};
  std::string ca{};                           // PEM, for kube-root-ca.crt; empty: not published
  certificates::sign sign{};                  // by the cluster's authority; null: nothing is signed
  account_tokens::make_token account_token{}; // null: none are made
  std::function<void(registration&)> adapt{}; // gets each before it runs; may be null

  client::informer_actor informer(const resource& of) const {
    auto at = informers.find(of);
    return at == informers.end() ? client::informer_actor{} : at->second;
  }
};

#define CONTROLLER(make, ...) registration make(const dependencies& with);
#include "actors/controllers/table.def"
#undef CONTROLLER

/// The garbage collector for a set of kinds. `watched`: the resources that have informers; others
/// are owners and dependents of nobody. `custom`: kinds that come and go; may be null.
registration collector_controller(const schema::catalog& catalog, std::vector<resource> watched,
                                  std::shared_ptr<collector::custom_kinds_board> custom);

/// What the collector watches: every resource that can be listed, watched and deleted, in its
/// preferred version, but for Events.
std::vector<resource> collectable(const schema::catalog& catalog);

} // namespace troupe::control

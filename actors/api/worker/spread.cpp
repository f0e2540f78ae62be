#include "actors/api/worker/spread.hpp"

#include "actors/kernel/router.hpp"

namespace troupe::api_worker {
namespace {

/// Only chooses the queue: the worker still finds out who asks, and whether they may.
bool is_node_lease(const api::request& r) {
  return r.resource == "leases" && r.ns == "kube-node-lease" && r.group == "coordination.k8s.io"
         && r.verb != api::verb::list && r.from.name.starts_with("system:node:");
}

const client::api_actor& worker_for(const worker_choice& over, const caf::mailbox_element& m) {
  if (const auto* call = kernel::content_as<client::call>(m)) {
    const auto& r = call->what;
    if (over.leases && is_node_lease(r))
      return over.leases;
    const auto& who = r.fence ? r.options.field_manager : r.from.name;
    return over.workers[std::hash<std::string>{}(who) % over.workers.size()];
  }
  // The sender of all that comes over one link is the same. Ids have strides: they are mixed.
  const std::uint64_t sender = m.sender ? m.sender->id() : 0;
  return over.workers[(sender * 0x9e3779b97f4a7c15U >> 32U) % over.watching];
}

} // namespace

client::api_actor spread(const kernel::process& in, worker_choice over) {
  invariant(over.watching >= 1 && over.watching <= over.workers.size(),
            "some of the workers serve watches");
  return kernel::make_router<client::api_actor>(
    in, [over = std::move(over)](const caf::mailbox_element& m) { return worker_for(over, m); });
}

} // namespace troupe::api_worker

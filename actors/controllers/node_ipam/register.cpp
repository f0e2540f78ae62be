#include "actors/controllers/node_ipam/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/peek.hpp"
#include "config/settings/master.hpp"

namespace troupe::control {

registration node_ipam_controller(const dependencies& with) {
  registration out;
  out.name = "node-ipam";
  out.component = "cidrAllocator";
  out.reads = {of::nodes};
  out.concerns = [allocates = with.settings->allocate_node_cidrs](
                   const cache&, const resource&, const api::object_ptr& now,
                   const api::object_ptr&, keys& due) {
    // One that has a subnet keeps it; one that is gone leaves it to another.
    if (allocates && (!now || api::peek_text(*now->body, {"spec", "podCIDR"}).empty()))
      due.insert("nodes");
  };
  out.plan = [net = with.settings->net](const cache& c, const std::string&, const moment&) {
    return node_ipam::plan({.nodes = c.views<views::node>(of::nodes, c.all(of::nodes)),
                            .cluster_cidr = net.pod_cidr,
                            .node_mask = net.node_mask});
  };
  return out;
}

} // namespace troupe::control

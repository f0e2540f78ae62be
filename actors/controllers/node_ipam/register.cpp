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
  struct books {
    node_ipam::subnets taken;
    std::set<std::string> waiting; // nodes without a subnet
    std::set<std::string> refused; // for which none was left; they wait until one is given back
  };
  auto known = std::make_shared<books>();
  out.concerns = [known, allocates = with.settings->allocate_node_cidrs](
                   const cache&, const resource&, const api::object_ptr& now,
                   const api::object_ptr& before, keys& due) {
    auto subnet_of = [](const api::object_ptr& node) {
      return node ? api::peek_text(*node->body, {"spec", "podCIDR"}) : std::string{};
    };
    auto has = subnet_of(now);
    if (auto had = subnet_of(before); had != has) {
      known->taken.note(had, false);
      known->taken.note(has, true);
      if (!had.empty())
        known->waiting.merge(known->refused);
    }
    const auto& name = (now ? now : before)->meta.name;
    known->refused.erase(name);
    now && has.empty() ? (void)known->waiting.insert(name) : (void)known->waiting.erase(name);
    // One that has a subnet keeps it; one that is gone leaves it to another.
    if (allocates && has.empty())
      due.insert("nodes");
  };
  out.plan = [known, net = with.settings->net](const cache& c, const std::string&, const moment&) {
    node_ipam::observed o{
      .nodes = {}, .cluster_cidr = net.pod_cidr, .node_mask = net.node_mask, .taken = known->taken};
    for (const auto& name : known->waiting)
      if (auto node = c.view<views::node>(of::nodes, c.get(of::nodes, "", name)))
        o.nodes.push_back(std::move(*node));
    auto orders = node_ipam::plan(o);
    if (orders.writes() == 0) // else a write may fail, and leave its subnet to another
      known->refused.merge(known->waiting);
    return orders;
  };
  return out;
}

} // namespace troupe::control

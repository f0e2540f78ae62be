#include "actors/controllers/node_ipam/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/api/peek.hpp"
#include "config/settings/families.hpp"
#include "config/settings/master.hpp"

#include <nlohmann/json.hpp>

namespace troupe::control {
namespace {

/// The first and the second; empty where it has none.
std::array<std::string, 2> pod_cidrs_in(const api::object_ptr& node) {
  std::array<std::string, 2> out;
  if (!node)
    return out;
  out[0] = api::peek_text(*node->body, {"spec", "podCIDR"});
  if (auto list = api::peek_raw(*node->body, {"spec", "podCIDRs"});
      list && list->find(',') != std::string::npos)
    if (auto all = nlohmann::json::parse(*list, nullptr, false);
        all.size() > 1 && all[1].is_string())
      out[1] = all[1].get<std::string>();
  return out;
}

} // namespace

registration node_ipam_controller(const dependencies& with) {
  registration out;
  out.name = "node-ipam";
  out.component = "cidrAllocator";
  out.reads = {of::nodes};
  struct books {
    node_ipam::subnets taken;
    std::set<std::string> waiting; // nodes that lack a subnet
    std::set<std::string> refused; // for which none was left; they wait until one is given back
  };
  auto known = std::make_shared<books>();
  std::vector<node_ipam::pod_range> ranges;
  for (const auto& cidr : settings::pod_ranges(with.settings->net))
    ranges.push_back({cidr, settings::node_mask_of(with.settings->net, family_of(cidr))});
  out.concerns = [known, ranges, allocates = with.settings->allocate_node_cidrs](
                   const cache&, const resource&, const api::object_ptr& now,
                   const api::object_ptr& before, keys& due) {
    const auto has = pod_cidrs_in(now);
    const auto had = pod_cidrs_in(before);
    for (std::size_t i = 0; i < has.size(); ++i) {
      if (had.at(i) == has.at(i))
        continue;
      known->taken.note(had.at(i), false);
      known->taken.note(has.at(i), true);
      if (!had.at(i).empty())
        known->waiting.merge(known->refused);
    }
    const auto& name = (now ? now : before)->meta.name;
    const bool waits = now && node_ipam::waits(has[0], has[1], ranges);
    known->refused.erase(name);
    waits ? (void)known->waiting.insert(name) : (void)known->waiting.erase(name);
    // One that has its subnets keeps them; one that is gone leaves them to another.
    if (allocates && (waits || !now))
      due.insert("nodes");
  };
  out.plan = [known, ranges](const cache& c, const std::string&, const moment&) {
    node_ipam::observed o{.nodes = {}, .ranges = ranges, .taken = known->taken};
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

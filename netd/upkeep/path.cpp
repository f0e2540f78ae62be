#include "netd/upkeep/path.hpp"

#include "netd/podnet/vxlan.hpp"

namespace troupe::netd {
namespace {

agreement agreement_with(const podnet_plan& own, const node_network& n) {
  if (!own.self || own.yields || !own.self->offers || !n.offers)
    return {};
  const bool one_family = family_of(own.self->address) == family_of(n.address);
  if (!n.released)
    return agree(*own.self->offers, *n.offers, one_family);
  // Until its machine reboots, a node that was downgraded still sends by VXLAN.
  auto left = n.offers->without(pod_mode::udp).without(pod_mode::bgp);
  return {.overlay = agree(*own.self->offers, left, one_family).overlay};
}

std::string overlay_difference(const offer& own, const offer& its) {
  std::vector<std::string> out;
  auto compare = [&](pod_mode mode, const std::string& setting, std::uint32_t here,
                     std::uint32_t there) {
    if ((own.mode == mode || its.mode == mode) && here != 0 && there != 0 && here != there)
      out.push_back(setting + ' ' + std::to_string(there) + ", here " + std::to_string(here));
  };
  compare(pod_mode::vxlan, "vxlanID", own.vxlan_id, its.vxlan_id);
  compare(pod_mode::vxlan, "vxlanPort", own.vxlan_port, its.vxlan_port);
  compare(pod_mode::udp, "udpOverlayPort", own.udp_port, its.udp_port);
  return joined(out, "; ");
}

} // namespace

pod_path path_to(const podnet_options& o, const layout& here, const std::string& name,
                 const node_network& n, bool routed) {
  const auto& self = here.out.plan.self;
  pod_path out{.agreed = agreement_with(here.out.plan, n)};
  const auto overlay = out.agreed.overlay;
  const bool direct = out.agreed.direct || overlay == pod_mode::routes;
  peer it{name, {addresses_of(n), {}, n.lives}, {}};
  bool exchanges = false;
  for (const auto& leg : legs_of(o, n)) {
    const bool primary = leg.subnet == n.pod_cidr;
    const bool near = direct && here.is_neighbour(leg.address);
    out.far |= primary && !near;
    if (here.takes(leg.subnet)) {
      if (primary)
        break;
      continue;
    }
    it.node.pod_cidrs.push_back(leg.subnet);
    if (near) {
      out.on_link |= primary;
      out.routes.push_back({leg.subnet, leg.address, o.device});
      continue;
    }
    const bool routable =
      !leg.address.empty() && (!self || !address_of(*self, family_of(leg.subnet)).empty());
    const bool by_hand = here.route_for_pods(leg) != nullptr;
    const bool choice = out.agreed.by == pod_mode::vxlan && direct && routable;
    const bool plain = overlay == pod_mode::routes || n.released || (choice && (routed || by_hand));
    exchanges |= overlay != pod_mode::routes;
    out.has_choice |= primary && choice && !by_hand;
    out.tunnels |= !plain;
    out.stranded |= plain && !routable;
    if (!plain && overlay == pod_mode::vxlan)
      out.routes.push_back(route_by_vxlan(leg.subnet));
    // The UDP overlay's device gets all that has no route.
    if (const auto* way = here.way_to(leg.address);
        plain && !by_hand && way != nullptr && self && self->offers && self->offers->udp_port != 0)
      out.routes.push_back({leg.subnet, way->via.empty() ? leg.address : way->via, way->device});
  }
  if (out.agreed.by == pod_mode::routes && (out.far || !out.agreed.direct) && self && self->offers
      && n.offers && !n.released)
    out.differs = overlay_difference(*self->offers, *n.offers);
  if (exchanges)
    it.by.push_back(overlay);
  if (out.agreed.by == pod_mode::bgp && !it.node.pod_cidrs.empty())
    it.by.push_back(pod_mode::bgp);
  if (!it.by.empty())
    out.carried = std::move(it);
  return out;
}

std::string fix_for(const podnet_options& o, const pod_path& p) {
  const std::string teach = "give the routers a route to each Node's podCIDR";
  const auto by = p.agreed.by;
  if (by == pod_mode::bgp)
    return "name the routers in bgpPeers and have them take the nodes' routes, or " + teach
           + ", or use podNetwork vxlan";
  if (by == pod_mode::routes)
    return teach + ", or put all nodes on one network, or give both nodes this version with "
           + "podNetwork vxlan and the same vxlanPort and vxlanID";
  return "let UDP port " + std::to_string(o.accepts.port_of(by)) + " pass between the nodes"
         + (p.has_choice ? ", or " + teach : "");
}

} // namespace troupe::netd

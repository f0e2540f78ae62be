#include "actors/controllers/endpoints/plan.hpp"

#include <algorithm>

namespace troupe::endpoints {
namespace {

constexpr const char* skip_label = "endpointslice.kubernetes.io/skip-mirror";
constexpr const char* leader_note = "control-plane.alpha.kubernetes.io/leader";

/// Endpoints in which programs note their leader change every few seconds and are no addresses.
bool is_mirrored(const observed_by_hand& o) {
  if (!o.service || !o.endpoints || o.endpoints->meta.deleted || !o.service->selector.empty()
      || o.service->type == "ExternalName" || o.endpoints->meta.annotations.contains(leader_note))
    return false;
  auto skip = o.endpoints->meta.labels.find(skip_label);
  return skip == o.endpoints->meta.labels.end() || skip->second != "true";
}

void add(endpoints_by_ports& to, const views::endpoints::subset& from, bool ipv4) {
  auto ports = from.ports;
  std::sort(ports.begin(), ports.end());
  std::size_t taken = 0;
  std::map<std::string, views::endpoint> found;
  for (const auto* list : {&from.ready, &from.not_ready})
    for (const auto& e : *list)
      if ((e.address.find(':') == std::string::npos) == ipv4 && taken++ < per_endpoints)
        found.emplace(key_of(e), e);
  if (!found.empty())
    to[ports].merge(found);
}

} // namespace

control::actions plan_mirror(const observed_by_hand& o) {
  control::actions out;
  if (!is_mirrored(o)) {
    for (const auto& s : o.slices)
      if (!s.meta.deleted)
        out.push_back(control::remove{.at = control::at(control::of::endpoint_slices, s.meta)});
    return out;
  }
  auto labels = o.endpoints->meta.labels;
  labels.insert_or_assign("kubernetes.io/service-name", o.service->meta.name);
  labels.insert_or_assign("endpointslice.kubernetes.io/managed-by", mirror);
  for (bool ipv4 : {true, false}) {
    endpoints_by_ports wanted;
    for (const auto& s : o.endpoints->subsets)
      add(wanted, s, ipv4);
    const auto* type = ipv4 ? "IPv4" : "IPv6";
    std::vector<views::endpoint_slice> slices;
    std::copy_if(o.slices.begin(), o.slices.end(), std::back_inserter(slices),
                 [&](const auto& s) { return s.address_type == type; });
    auto more = settle({.owner = o.endpoints->meta,
                        .owner_kind = "Endpoints",
                        .labels = labels,
                        .address_type = type,
                        .placeholder = false},
                       std::move(wanted), slices, o.seed + (ipv4 ? 0 : 1));
    out.append(std::move(more));
  }
  return out;
}

} // namespace troupe::endpoints

#include "netd/model/stand_in.hpp"

namespace troupe::netd {
namespace {

bool takes_place_of(const std::vector<service_route>& service, const service_route& own) {
  const auto& place = own.ways.front();
  for (const auto& r : service)
    for (const auto& w : r.ways)
      if (r.over == own.over && w.port == place.port && w.address == place.address
          && !w.endpoints.empty())
        return true;
  return false;
}

} // namespace

route_changes stand_in::beside(route_changes services) {
  auto wanted = routes_;
  for (std::size_t i = 0; i < routes_.size(); ++i) {
    auto& takers = taken_by_[i];
    for (const auto& [service, routes] : services.services)
      if (takes_place_of(*routes, routes_[i]))
        takers.insert(service);
      else
        takers.erase(service);
    if (!takers.empty())
      wanted[i].ways.erase(wanted[i].ways.begin());
  }
  if (wanted != shown_) {
    shown_ = wanted;
    services.services[key] = std::make_shared<const std::vector<service_route>>(std::move(wanted));
  }
  return services;
}

} // namespace troupe::netd

#include "netd/proxy/service_proxy.hpp"

#include "netd/host/conntrack.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd {
namespace {

/// Also when one fails, the others do it. The failure is the first.
template <class Step> result<void> on_each(const service_proxy::appliers& all, Step step) {
  result<void> first;
  for (const auto& [family, one] : all)
    if (auto done = step(*one); !done && first)
      first = std::move(done);
  return first;
}

} // namespace

void service_proxy::put(const std::string& service, service_routes routes) {
  static const std::vector<service_route> none;
  auto before = routes_.find(service);
  ended_.merge(ended_ways(before == routes_.end() ? none : *before->second, *routes));
  if (before != routes_.end())
    departed_.merge(departed(*before->second, *routes));
  for (const auto& [family, one] : appliers_) {
    const auto is_its = [its = family](const service_route& r) { return r.family == its; };
    std::vector<service_route> some;
    const auto all_are = std::ranges::all_of(*routes, is_its);
    if (!all_are)
      std::ranges::copy_if(*routes, std::back_inserter(some), is_its);
    const auto& its_own = all_are ? *routes : some;
    one->put(service, its_own);
    health_ports_[{service, family}] = its_own.empty() ? health_port{} : its_own.front().health;
  }
  if (routes->empty())
    routes_.erase(service);
  else
    routes_[service] = std::move(routes);
}

result<void> service_proxy::apply(const route_changes& changes) {
  if (changes.whole)
    for (auto at = routes_.begin(); at != routes_.end();)
      if (const auto service = (at++)->first; !changes.services.contains(service))
        put(service, std::make_shared<const std::vector<service_route>>());
  for (const auto& [service, routes] : changes.services)
    put(service, routes);
  ours_ = true;
  CHECK_RETURN(on_each(appliers_, [](applier& a) { return a.commit(); }));
  auto removed = remove_earlier_ ? remove_earlier_() : result<void>{};
  if (removed)
    remove_earlier_ = nullptr;
  waiting_.give(std::exchange(departed_, {}));
  for (const auto& done :
       {std::move(removed), answer_health_checks(), forget_strays(), forget_ended()})
    if (!done)
      return failure{.reason = reason::conflict, .message = done.error().message};
  return {};
}

/// Also when one port is taken the others answer.
result<void> service_proxy::answer_health_checks() {
  result<void> first;
  for (auto at = health_ports_.begin(); at != health_ports_.end();) {
    auto done = health_.set(at->first, at->second);
    if (!done && first)
      first = done;
    at = done ? health_ports_.erase(at) : std::next(at);
  }
  return first;
}

/// Those to a way of ours that do not go to one of its endpoints.
result<void> service_proxy::forget_strays() {
  if (!strayed_)
    return {};
  std::multimap<endpoint, const endpoint_set*> ways;
  for (const auto& [service, routes] : routes_)
    for (const auto& r : *routes)
      for (const auto& w : r.ways)
        if (r.over == protocol::udp)
          ways.emplace(endpoint{w.address, w.port}, &w.endpoints);
  auto strays = [&](const host::udp_flow& flow) {
    auto [first, end] = ways.equal_range({flow.destination, flow.port});
    if (first == end)
      std::tie(first, end) = ways.equal_range({{}, flow.port});
    const endpoint to{flow.answerer, flow.answer_port};
    const auto relays = [&](const auto& one) { return one.second->relays_at(to); };
    return first != end && std::ranges::none_of(appliers_, relays)
           && std::none_of(first, end, [&](const auto& w) { return w.second->contains(to); });
  };
  if (!ways.empty())
    CHECK_RETURN(host::forget_udp(strays));
  strayed_ = false;
  return {};
}

result<void> service_proxy::forget_ended() {
  if (ended_.empty())
    return {};
  auto ended = [this](const host::udp_flow& flow) {
    endpoint to{.ip = flow.answerer, .port = flow.answer_port};
    if (flow.answerer == flow.destination && flow.answer_port == flow.port)
      to = {}; // it was translated to nobody
    return ended_.contains({.address = flow.destination, .port = flow.port, .to = to})
           || ended_.contains({.address = {}, .port = flow.port, .to = to});
  };
  CHECK_RETURN(host::forget_udp(ended));
  ended_.clear();
  return {};
}

result<void> service_proxy::verify() {
  auto same = on_each(appliers_, [](applier& a) { return a.verify(); });
  strayed_ = strayed_ || !same;
  return same;
}

result<void> service_proxy::close() {
  if (ours_)
    CHECK_RETURN(on_each(appliers_, [](applier& a) { return a.remove(); }));
  ours_ = false;
  strayed_ = true;
  return {};
}

void service_proxy::spare(const std::vector<std::string>& spared,
                          const std::vector<std::string>& ceded) {
  for (const auto& [family, one] : appliers_) {
    const auto its = [wanted = family](std::vector<std::string> all) {
      std::erase_if(all, [&](const auto& range) { return family_of(range) != wanted; });
      return all;
    };
    one->spare(its(spared), its(ceded));
  }
}

bool service_proxy::exists() {
  return std::ranges::all_of(appliers_, [](const auto& one) { return one.second->exists(); });
}

} // namespace troupe::netd

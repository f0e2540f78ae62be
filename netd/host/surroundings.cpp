#include "netd/host/surroundings.hpp"

#include "config/base/ip_range.hpp"
#include "netd/host/netlink.hpp"
#include "netd/host/route.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

namespace troupe::host {
namespace {

/// Troupe's interfaces, and those of the usual CNI plugins.
bool is_of_pods(std::string_view interface) {
  constexpr std::array names{"cni0", "flannel", "cali", "cilium", "tunl0", "weave", "kube-"};
  return is_pod_device(interface)
         || std::ranges::any_of(names, [&](const char* n) { return interface.starts_with(n); });
}

result<void> add_addresses(surroundings& to) {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0)
    return system_failure("list this machine's addresses", errno);
  const std::unique_ptr<ifaddrs, call<freeifaddrs>> all{first};
  for (const auto* a = first; a != nullptr; a = a->ifa_next) {
    std::array<char, NI_MAXHOST> text{};
    if (a->ifa_addr != nullptr && (a->ifa_flags & IFF_UP) != 0 && !is_of_pods(a->ifa_name)
        && getnameinfo(a->ifa_addr, sizeof(sockaddr_in6), text.data(), text.size(), nullptr, 0,
                       NI_NUMERICHOST)
             == 0)
      to.addresses.push_back({text.data(), a->ifa_name});
  }
  return {};
}

} // namespace

result<surroundings> survey_surroundings() {
  surroundings out;
  CHECK_RETURN(add_addresses(out));
  OR_RETURN(auto routes, listed_routes(true));
  for (const auto& r : routes) {
    if (r.own || r.local || is_pod_device(r.device))
      continue;
    auto& to = is_of_pods(r.device) ? out.of_other_pods : out.routes;
    to.push_back({r.destination, r.device, !r.via.empty()});
    if (!r.via.empty())
      to.push_back({r.via, r.device});
  }
  return out;
}

std::vector<collision> collisions(const std::string& range, const surroundings& of) {
  std::vector<collision> out;
  const auto ours = ip_range::parse(range);
  auto holds = [&](const std::string& text) {
    const auto other = ip_range::parse(text);
    return ours && other && ours->holds(*other);
  };
  for (const auto& a : of.addresses)
    if (holds(a.is))
      out.push_back({"the address " + a.is + " of " + a.interface});
  for (const auto& server : of.name_servers)
    if (holds(server))
      out.push_back({"the name server " + server});
  for (const auto& r : of.routes)
    if (const auto to = ip_range::parse(r.to);
        ours && to && to->bits >= 8 && (holds(r.to) || to->holds(*ours)))
      out.push_back({"the route to " + r.to + " on " + r.interface, r.by_gateway && !holds(r.to)});
  std::ranges::stable_partition(out, [](const collision& c) { return !c.possible; });
  return out;
}

} // namespace troupe::host

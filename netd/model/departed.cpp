#include "netd/model/departed.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::netd {
namespace {

std::set<endpoint> tcp_endpoints(const std::vector<service_route>& routes) {
  std::set<endpoint> out;
  for (const auto& r : routes)
    if (r.over == protocol::tcp)
      for (const auto& w : r.ways)
        out.insert(w.endpoints.begin(), w.endpoints.end());
  return out;
}

} // namespace

std::set<endpoint> departed(const std::vector<service_route>& before,
                            const std::vector<service_route>& after) {
  std::set<endpoint> out;
  std::ranges::set_difference(tcp_endpoints(before), tcp_endpoints(after),
                              std::inserter(out, out.end()));
  return out;
}

} // namespace troupe::netd

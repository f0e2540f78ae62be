#include "netd/dns/upstreams.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::dns {

result<upstream> parse_upstream(const std::string& text) {
  auto is_address = [](const std::string& a) {
    return !packed_address(a.substr(0, a.find('%'))).empty();
  };
  if (is_address(text))
    return upstream{.address = text};
  if (auto colon = text.rfind(':'); colon != std::string::npos) {
    upstream out{.address = text.substr(0, colon), .port = 0};
    if (out.address.starts_with('[') && out.address.ends_with(']'))
      out.address = out.address.substr(1, out.address.size() - 2);
    const auto* end = text.data() + text.size();
    if (std::from_chars(text.data() + colon + 1, end, out.port).ptr == end && out.port != 0
        && is_address(out.address))
      return out;
  }
  return failure{.reason = reason::invalid,
                 .message = "'" + text + "' is no DNS server: write IP or IP:PORT"};
}

void upstreams::set(const name& domain, std::vector<upstream> servers) {
  auto& known = by_domain_[lowered(domain)];
  if (!std::ranges::is_permutation(known, servers))
    known = std::move(servers);
}

std::vector<upstream> upstreams::of(const name& asked) const {
  for (auto rest = lowered(asked);; rest.erase(rest.begin())) {
    if (auto found = by_domain_.find(rest); found != by_domain_.end())
      return found->second;
    if (rest.empty())
      return {};
  }
}

void upstreams::put_last(const upstream& which) {
  for (auto& [domain, servers] : by_domain_)
    if (std::erase(servers, which) != 0)
      servers.push_back(which);
}

} // namespace troupe::dns

#include "config/api/cluster_addresses.hpp"

#include "config/base/ip_range.hpp"

namespace troupe::api {

std::string cluster_addresses::api() const {
  auto range = ip_range::parse(services);
  return range ? range->address(1) : std::string();
}

std::string_view cluster_addresses::as_cluster_ip(const std::string& address) const {
  const auto one = ip_range::parse_address(address); // IPv6 has many spellings
  if (!one)
    return {};
  if (one == ip_range::parse_address(dns))
    return "the address of the cluster's DNS";
  return one->text() == api() ? "the address of the API" : "";
}

std::string_view cluster_addresses::as_external(const std::string& address) const {
  auto one = ip_range::parse(address);
  if (!one)
    return {};
  if (auto own = as_cluster_ip(address); !own.empty())
    return own;
  auto in = [&](const std::string& text) {
    auto range = ip_range::parse(text);
    return range && range->holds(*one);
  };
  if (in(services))
    return "in the range of cluster IPs";
  if (in(pods))
    return "in the range of the pods' addresses";
  for (const auto* range : {"0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/24", "::/127",
                            "fe80::/10", "ff02::/16"})
    if (in(range))
      return "a loopback or link-local address";
  return {};
}

} // namespace troupe::api

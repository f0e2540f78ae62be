#include "config/api/cluster_addresses.hpp"

#include "config/base/ip_range.hpp"

#include <arpa/inet.h>
#include <array>
#include <charconv>

namespace troupe::api {
namespace {

std::uint32_t prefix_mask(int bits) {
  return bits == 0 ? 0 : ~std::uint32_t{0} << static_cast<unsigned>(32 - bits);
}

} // namespace

std::optional<ipv4_range> ipv4_range::parse(const std::string& text) {
  auto slash = text.find('/');
  in_addr parsed{};
  if (inet_pton(AF_INET, text.substr(0, slash).c_str(), &parsed) != 1)
    return std::nullopt;
  int length = slash == std::string::npos ? 32 : -1;
  if (slash != std::string::npos)
    std::from_chars(text.data() + slash + 1, text.data() + text.size(), length);
  if (length < 0 || length > 32)
    return std::nullopt;
  return ipv4_range{.base = ntohl(parsed.s_addr) & prefix_mask(length), .bits = length};
}

bool ipv4_range::holds(const ipv4_range& other) const {
  return bits <= other.bits && (other.base & prefix_mask(bits)) == base;
}

std::string ipv4_range::text() const {
  in_addr address{.s_addr = htonl(base)};
  std::array<char, INET_ADDRSTRLEN> out{};
  inet_ntop(AF_INET, &address, out.data(), out.size());
  return std::string{out.data()} + (bits == 32 ? "" : '/' + std::to_string(bits));
}

std::string cluster_addresses::api() const {
  auto range = ip_range::parse(services);
  return range ? range->address(1) : std::string();
}

std::string_view cluster_addresses::as_cluster_ip(const std::string& address) const {
  if (address.empty())
    return {};
  if (address == dns)
    return "the address of the cluster's DNS";
  return address == api() ? "the address of the API" : "";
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

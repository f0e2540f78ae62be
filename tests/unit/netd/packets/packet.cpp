#include "tests/unit/netd/packets/packet.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::netd::packets {

std::string as(ip_family family, const std::string& ipv4) {
  if (family == ip_family::v4 || ipv4.empty())
    return ipv4;
  if (ipv4 == "127.0.0.1")
    return "::1";
  const auto slash = ipv4.find('/');
  const auto address = ip_range::parse_address("fd00::" + ipv4.substr(0, slash)).value().text();
  return slash == std::string::npos
           ? address
           : address + '/' + std::to_string(96 + std::stoi(ipv4.substr(slash + 1)));
}

bool holds(const std::string& range, const std::string& address) {
  return ip_range::parse(range).value().holds(ip_range::parse_address(address).value());
}

bool holds(const std::vector<std::string>& ranges, const std::string& address) {
  return std::ranges::any_of(ranges, [&](const auto& one) { return holds(one, address); });
}

bool machine::is_loopback(const std::string& address) const {
  return family == ip_family::v4 ? address.starts_with("127.") : address == "::1";
}

bool machine::has(const std::string& address) const {
  return is_loopback(address) || std::ranges::find(addresses, address) != addresses.end();
}

std::string machine::interface_to(const std::string& address) const {
  if (has(address))
    return "lo";
  return holds(pod_subnet, address) ? bridge : uplink;
}

std::string packet::protocol_name() const {
  if (over < transport::ping)
    return std::string{text(static_cast<protocol>(over))};
  return family_of(source) == ip_family::v4 ? "icmp" : "ipv6-icmp";
}

bool alike(const fate& a, const fate& b) {
  return std::ranges::equal(a, b, [](const auto& x, const auto& y) {
    return x.first == y.first && std::abs(x.second - y.second) < y.second / 1000;
  });
}

std::string describe(const packet& p) {
  constexpr std::array origins{"a pod here", "a pod elsewhere", "this node", "outside"};
  return (p.over == transport::solicitation ? "a solicitation" : p.protocol_name()) + " from "
         + origins.at(static_cast<std::size_t>(p.from)) + " at " + p.source + " to "
         + with_port(p.to.ip, p.to.port);
}

std::string describe(const fate& f) {
  constexpr std::array kinds{"untouched", "to ", "refused", "dropped"};
  std::string out;
  for (const auto& [one, chance] : f)
    out.append(out.empty() ? "" : ", ")
      .append(kinds.at(static_cast<std::size_t>(one.is)))
      .append(one.to.ip.empty() ? "" : with_port(one.to.ip, one.to.port))
      .append(one.masqueraded ? " masqueraded (" : " (")
      .append(std::to_string(chance) + ')');
  return out;
}

} // namespace troupe::netd::packets

#include "netd/podnet/offer.hpp"

#include "config/codec/member.hpp"
#include "netd/podnet/udp/overlay.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::netd {

std::string text(pod_mode mode) {
  constexpr std::array names{"routes", "vxlan", "udp", "bgp"};
  return names.at(static_cast<std::size_t>(mode));
}

std::uint16_t offer::port_of(pod_mode one) const {
  return std::array<std::uint16_t, 4>{0, vxlan_port, udp_port, bgp_port}.at(
    static_cast<std::size_t>(one));
}

offer offer::without(pod_mode one) const {
  auto out = *this;
  switch (one) {
  case pod_mode::vxlan: out.vxlan_id = out.vxlan_port = 0; break;
  case pod_mode::udp: out.udp_port = 0; break;
  case pod_mode::bgp: out.bgp_port = 0; break;
  case pod_mode::routes: break;
  }
  return out;
}

std::string text(const offer& o) {
  nlohmann::json out{{"mode", text(o.mode)}, {"directRouting", o.direct}};
  for (const auto mode : carried_modes)
    if (o.port_of(mode) != 0)
      out[text(mode) + "Port"] = o.port_of(mode);
  if (o.vxlan_port != 0)
    out["vxlanID"] = o.vxlan_id;
  return out.dump();
}

std::optional<offer> read_offer(std::string_view annotation) {
  constexpr std::size_t longest = 4096;
  if (annotation.size() > longest)
    return std::nullopt;
  const auto said = nlohmann::json::parse(annotation, nullptr, false);
  if (!said.is_object())
    return std::nullopt;
  auto number = [&](const char* key, std::uint32_t most) -> std::uint32_t {
    const auto& value = codec::member(said, key);
    return value.is_number_unsigned() && value.get<std::uint64_t>() <= most
             ? value.get<std::uint32_t>()
             : 0;
  };
  auto port = [&](const char* key) { return static_cast<std::uint16_t>(number(key, 0xffff)); };
  offer out{.direct = codec::member(said, "directRouting") != false,
            .vxlan_port = port("vxlanPort"),
            .vxlan_id = number("vxlanID", 0xffffff),
            .udp_port = port("udpPort"),
            .bgp_port = port("bgpPort")};
  for (const auto mode : carried_modes)
    if (codec::member(said, "mode") == text(mode))
      out.mode = mode;
  return out.vxlan_port == 0 || out.vxlan_id == 0 ? out.without(pod_mode::vxlan) : out;
}

agreement agree(const offer& a, const offer& b, bool one_family) {
  auto is_shared = [&](pod_mode mode) {
    return mode == pod_mode::routes
           || (a.port_of(mode) != 0 && a.port_of(mode) == b.port_of(mode)
               && (mode != pod_mode::vxlan || (one_family && a.vxlan_id == b.vxlan_id)));
  };
  const auto* first = std::ranges::find_if(carried_modes, is_shared);
  const auto common = first == carried_modes.end() ? pod_mode::routes : *first;
  const auto by = a.mode == b.mode && is_shared(a.mode) ? a.mode : common;
  const auto overlay = by == pod_mode::bgp ? common : by;
  return {.by = by,
          .overlay = overlay == pod_mode::bgp ? pod_mode::routes : overlay,
          .direct = a.direct && b.direct};
}

bool has_ipv6(const std::vector<std::string>& some) {
  return std::ranges::any_of(some, [](const auto& one) { return family_of(one) == ip_family::v6; });
}

std::uint32_t overhead_of(pod_mode mode, const std::vector<std::string>& addresses) {
  constexpr std::uint32_t vxlan_and_ethernet = 8 + 14;
  if (mode == pod_mode::udp)
    return udp_overhead(has_ipv6(addresses) ? ip_family::v6 : ip_family::v4);
  if (mode == pod_mode::vxlan && !addresses.empty())
    return udp_overhead(family_of(addresses.front())) + vxlan_and_ethernet;
  return 0;
}

std::uint32_t carried_mtu(std::uint32_t link, std::uint32_t overhead, bool ipv6_pods) {
  return std::clamp(link, (ipv6_pods ? 1280U : 576U) + overhead, 65535U) - overhead;
}

} // namespace troupe::netd

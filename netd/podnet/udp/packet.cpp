#include "netd/podnet/udp/packet.hpp"

#include <algorithm>
#include <cstring>

namespace troupe::netd {
namespace {

constexpr std::size_t v4_header = 20; // bytes, without options
constexpr std::size_t v6_header = 40;
constexpr std::size_t icmp_header = 8;
constexpr std::uint8_t icmp_v4 = 1; // protocol numbers
constexpr std::uint8_t icmp_v6 = 58;
constexpr std::uint8_t hop_limit = 64;

std::size_t word_at(packet_bytes p, std::size_t at) { return p[at] * 256U + p[at + 1]; }

void put_word(std::vector<std::uint8_t>& p, std::size_t at, std::size_t value) {
  p[at] = static_cast<std::uint8_t>(value >> 8U);
  p[at + 1] = static_cast<std::uint8_t>(value);
}

std::size_t v4_header_of(packet_bytes p) { return std::size_t{p[0] & 15U} * 4; }

/// RFC 1071. `sum`: of words that count too.
std::size_t checksum_of(packet_bytes p, std::size_t sum = 0) {
  for (std::size_t i = 0; i < p.size(); ++i)
    sum += i % 2 == 0 ? p[i] * 256U : p[i];
  while (sum > 0xffff)
    sum = (sum & 0xffffU) + (sum >> 16U);
  return ~sum & 0xffffU;
}

bool is_one_host(const ip_range& a) {
  return a.family == ip_family::v4 ? a.base[0] != 0 && a.base[0] < 224
                                   : a.base[0] != 0 && a.base[0] != 0xff;
}

bool may_answer_v4(packet_bytes p) {
  if ((word_at(p, 6) & 0x1fffU) != 0)
    return false;
  const auto at = v4_header_of(p);
  return p[9] != icmp_v4 || (at < p.size() && (p[at] == 8 || p[at] == 0)); // an echo, or its reply
}

bool may_answer_v6(packet_bytes p) {
  constexpr std::uint8_t fragment = 44;
  auto next = p[6];
  auto at = v6_header;
  while (next == 0 || next == 43 || next == 60 || next == fragment) { // extension headers
    if (at + 8 > p.size() || (next == fragment && (word_at(p, at + 2) & 0xfff8U) != 0))
      return false;
    const std::size_t length = next == fragment ? 8 : (p[at + 1] + std::size_t{1}) * 8;
    next = p[at];
    at += length;
  }
  return next != icmp_v6 || (at < p.size() && p[at] >= 128); // lower types are errors
}

/// Room for the two headers, and as much of the packet as fits.
std::vector<std::uint8_t> quoting(packet_bytes p, std::size_t header, std::size_t most) {
  const auto headers = header + icmp_header;
  std::vector<std::uint8_t> out(std::min(headers + p.size(), most));
  std::memcpy(&out[headers], p.data(), out.size() - headers);
  return out;
}

std::vector<std::uint8_t> unreachable_v4(packet_bytes p) {
  auto out = quoting(p, v4_header, 576);
  out[0] = 0x45;
  put_word(out, 2, out.size());
  out[8] = hop_limit;
  out[9] = icmp_v4;
  std::memcpy(&out[12], &p[16], 4);
  std::memcpy(&out[16], &p[12], 4);
  put_word(out, 10, checksum_of(packet_bytes{out}.first(v4_header)));
  out[v4_header] = 3; // destination unreachable; code 0: its network
  put_word(out, v4_header + 2, checksum_of(packet_bytes{out}.subspan(v4_header)));
  return out;
}

std::vector<std::uint8_t> unreachable_v6(packet_bytes p) {
  auto out = quoting(p, v6_header, 1280);
  const auto payload = out.size() - v6_header;
  out[0] = 0x60;
  put_word(out, 4, payload);
  out[6] = icmp_v6;
  out[7] = hop_limit;
  std::memcpy(&out[8], &p[24], 16);
  std::memcpy(&out[24], &p[8], 16);
  out[v6_header] = 1; // destination unreachable; code 0: no route
  // The sum covers both addresses, the length and the protocol too.
  put_word(out, v6_header + 2, checksum_of(packet_bytes{out}.subspan(8), payload + icmp_v6));
  return out;
}

} // namespace

ip_range address_at(ip_family family, const void* bytes) {
  ip_range out{.family = family, .bits = width_of(family)};
  std::memcpy(out.base.data(), bytes, static_cast<std::size_t>(out.bits / 8));
  return out;
}

std::optional<packet_ends> ends_of(packet_bytes packet) {
  const auto size = packet.size();
  if (size >= v4_header && packet[0] >> 4U == 4 && word_at(packet, 2) == size
      && v4_header_of(packet) >= v4_header && v4_header_of(packet) <= size)
    return packet_ends{address_at(ip_family::v4, &packet[12]),
                       address_at(ip_family::v4, &packet[16])};
  if (size >= v6_header && packet[0] >> 4U == 6 && v6_header + word_at(packet, 4) == size)
    return packet_ends{address_at(ip_family::v6, &packet[8]),
                       address_at(ip_family::v6, &packet[24])};
  return std::nullopt;
}

std::vector<std::uint8_t> unreachable_for(packet_bytes packet) {
  const auto ends = ends_of(packet);
  if (!ends || !is_one_host(ends->from) || !is_one_host(ends->to))
    return {};
  if (ends->to.family == ip_family::v4)
    return may_answer_v4(packet) ? unreachable_v4(packet) : std::vector<std::uint8_t>{};
  return may_answer_v6(packet) ? unreachable_v6(packet) : std::vector<std::uint8_t>{};
}

} // namespace troupe::netd

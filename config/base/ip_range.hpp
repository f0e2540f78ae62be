// Addresses and networks of both IP families. Pure.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe {

enum class ip_family : std::uint8_t { v4, v6 };
/// Of a valid address or network.
inline ip_family family_of(std::string_view text) {
  return text.find(':') == std::string_view::npos ? ip_family::v4 : ip_family::v6;
}
/// "IPv4" or "IPv6", as the API writes it.
inline std::string_view name_of(ip_family f) { return f == ip_family::v4 ? "IPv4" : "IPv6"; }
/// 32 or 128.
inline int width_of(ip_family f) { return f == ip_family::v4 ? 32 : 128; }

/// A network, or one address. Sorts IPv4 first, and a network before those that it holds.
struct ip_range {
  ip_family family = ip_family::v4;
  std::array<std::uint8_t, 16> base{}; // in network order, without host bits; IPv4 has the first 4
  int bits = 32;                       // 0 to width_of(family)
  auto operator<=>(const ip_range&) const = default;

  /// "10.0.0.0/8" or "fd00::/64", whose host bits are dropped, or one address. Nothing for any
  /// other text.
  static std::optional<ip_range> parse(const std::string& text);
  /// Nothing unless it is one address, without a prefix length.
  static std::optional<ip_range> parse_address(const std::string& text);

  /// Never one of the other family.
  bool holds(const ip_range& other) const;
  bool overlaps(const ip_range& other) const { return holds(other) || other.holds(*this); }
  /// Its part number `n`, from 0, of the prefix length `length`. Nothing if it has no such part.
  std::optional<ip_range> part(std::uint64_t n, int length) const;
  /// Its address number `n`, from 0; empty if it has none such.
  std::string address(std::uint64_t n = 0) const;
  /// Canonical. One address has no prefix length.
  std::string text() const;
  /// Canonical, always with the prefix length.
  std::string cidr() const;
};

/// "10.0.0.1:80" or "[fd00::1]:80".
std::string with_port(const std::string& address, std::uint16_t port);

} // namespace troupe

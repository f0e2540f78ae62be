#include "config/base/ip_range.hpp"

#include <arpa/inet.h>
#include <charconv>

namespace troupe {
namespace {

int socket_family(ip_family f) { return f == ip_family::v4 ? AF_INET : AF_INET6; }

ip_range shortened(ip_range r, int bits) {
  r.bits = bits;
  for (auto& byte : r.base) {
    if (bits < 8)
      byte &= static_cast<std::uint8_t>(bits <= 0 ? 0U : 0xff00U >> static_cast<unsigned>(bits));
    bits -= 8;
  }
  return r;
}

std::string first_address(const ip_range& r) {
  std::array<char, INET6_ADDRSTRLEN> out{};
  inet_ntop(socket_family(r.family), r.base.data(), out.data(), out.size());
  return out.data();
}

} // namespace

std::optional<ip_range> ip_range::parse_address(const std::string& text) {
  ip_range out{.family = family_of(text), .base = {}, .bits = width_of(family_of(text))};
  if (text.find('\0') != std::string::npos
      || inet_pton(socket_family(out.family), text.c_str(), out.base.data()) != 1)
    return std::nullopt;
  return out;
}

std::optional<ip_range> ip_range::parse(const std::string& text) {
  const auto slash = text.find('/');
  auto out = parse_address(text.substr(0, slash));
  if (!out || slash == std::string::npos)
    return out;
  unsigned length = 0;
  const auto* last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data() + slash + 1, last, length);
  if (error != std::errc{} || end != last || length > static_cast<unsigned>(out->bits))
    return std::nullopt;
  return shortened(*out, static_cast<int>(length));
}

bool ip_range::holds(const ip_range& other) const {
  return other.bits >= bits && shortened(other, bits) == *this;
}

std::optional<ip_range> ip_range::part(std::uint64_t n, int length) const {
  if (length < bits || length > width_of(family))
    return std::nullopt;
  auto out = *this;
  out.bits = length;
  for (int at = length - 1; n != 0; --at, n >>= 1U) {
    if (at < bits)
      return std::nullopt;
    const auto bit = static_cast<unsigned>(at);
    out.base.at(bit / 8) |= static_cast<std::uint8_t>((n & 1U) << (7 - bit % 8));
  }
  return out;
}

std::string ip_range::address(std::uint64_t n) const {
  const auto one = part(n, width_of(family));
  return one ? first_address(*one) : std::string{};
}

std::string ip_range::text() const {
  return bits == width_of(family) ? first_address(*this) : cidr();
}

std::string ip_range::cidr() const { return first_address(*this) + '/' + std::to_string(bits); }

std::string with_port(const std::string& address, std::uint16_t port) {
  return (family_of(address) == ip_family::v6 ? '[' + address + ']' : address) + ':'
         + std::to_string(port);
}

} // namespace troupe

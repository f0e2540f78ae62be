// ip() and cidr(). An address is its 4 or 16 bytes; a network has its prefix length behind them.
#include "config/cel/library/shared.hpp"

#include <arpa/inet.h>
#include <array>

namespace troupe::cel {
namespace {

using namespace std::string_view_literals;

std::string_view bytes_of(const value& v) { return v.text().substr(0, v.size < 16 ? 4 : 16); }
std::size_t prefix_length(const value& v) {
  return v.is(kind::cidr) ? static_cast<unsigned char>(v.text().back()) : 8 * v.size;
}

value read_address(std::string_view given, evaluation& run) {
  const std::string text{given};
  auto six = text.find(':') != text.npos;
  std::array<char, 16> room{};
  if (text.find('\0') != text.npos
      || inet_pton(six ? AF_INET6 : AF_INET, text.c_str(), room.data()) != 1)
    return run.error("IP Address " + quoted_text(text)
                     + " parse error during conversion from string");
  std::string_view bytes{room.data(), six ? 16U : 4U};
  if (constexpr auto mapped = "\0\0\0\0\0\0\0\0\0\0\xff\xff"sv; bytes.starts_with(mapped)) {
    if (run.as_kubernetes() || text.find('.') != text.npos)
      return run.error("IPv4-mapped IPv6 address " + quoted_text(text) + " is not allowed");
    bytes.remove_prefix(mapped.size());
  }
  return run.text(bytes, kind::ip);
}

value to_address(arguments a, evaluation& run) { return read_address(a[0].text(), run); }

value to_network(arguments a, evaluation& run) {
  auto rest = a[0].text();
  auto address = read_address(cut(rest, '/'), run);
  auto length = read_whole<std::uint8_t>(rest);
  if (address.failed() || !length || *length > prefix_length(address)
      || std::to_string(*length) != rest)
    return run.error("network address parse error during conversion from string: "
                     + quoted_text(a[0].text()));
  return run.text(std::string{address.text()} + static_cast<char>(*length), kind::cidr);
}

std::string address_text(const value& v) {
  std::array<char, INET6_ADDRSTRLEN> room{};
  std::string bytes{bytes_of(v)};
  // the C library would write ::102:304 as ::1.2.3.4
  auto looks_like_four = bytes.find_first_not_of('\0') / 2 == 6;
  if (looks_like_four)
    bytes[1] = 1;
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), room.data(), room.size());
  const std::string out{room.data() + (looks_like_four ? 1 : 0)};
  return v.is(kind::cidr) ? out + "/" + std::to_string(prefix_length(v)) : out;
}
value printed_address(arguments a, evaluation& run) { return run.text(address_text(a[0])); }

value is_canonical(arguments a, evaluation& run) {
  auto address = to_address(a, run);
  return address.failed() ? address : of_bool(address_text(address) == a[0].text());
}

std::string masked(const value& v, std::size_t bits) {
  std::string out{bytes_of(v)};
  for (auto& byte : out) {
    auto kept = std::min<std::size_t>(bits, 8);
    byte = static_cast<char>(byte & (0xff00 >> kept));
    bits -= kept;
  }
  return out;
}

template <operation Read> value network_contains(arguments a, evaluation& run) {
  auto other = a[1].is(kind::string) ? Read(a.subspan(1), run) : a[1];
  if (other.failed())
    return other;
  auto bits = prefix_length(a[0]);
  return of_bool(prefix_length(other) >= bits && masked(a[0], bits) == masked(other, bits));
}

unsigned byte_at(std::string_view b, std::size_t at) { return static_cast<unsigned char>(b[at]); }
bool is_unspecified(std::string_view b) { return b.find_first_not_of('\0') == b.npos; }
bool is_loopback(std::string_view b) {
  return b.size() == 4 ? b[0] == 127 : is_unspecified(b.substr(0, 15)) && b[15] == 1;
}
bool is_link_multicast(std::string_view b) {
  return b.size() == 4 ? b.starts_with("\xe0\0\0"sv) : b[0] == '\xff' && byte_at(b, 1) % 16 == 2;
}
bool is_link_unicast(std::string_view b) {
  return b.size() == 4 ? b.starts_with("\xa9\xfe") : b[0] == '\xfe' && byte_at(b, 1) / 64 == 2;
}
bool is_global_unicast(std::string_view b) {
  auto many = b.size() == 4 ? byte_at(b, 0) / 16 == 0xe || b == "\xff\xff\xff\xff" : b[0] == '\xff';
  return !many && !is_unspecified(b) && !is_loopback(b) && !is_link_unicast(b);
}
template <bool (*Holds)(std::string_view)> value address_is(arguments a, evaluation&) {
  return of_bool(Holds(a[0].text()));
}

} // namespace

void add_addresses(function_table& to) {
  to.add("ip", "string -> IP", to_address, price::read_first);
  to.add("isIP", "string -> bool", succeeds<to_address>, price::read_first);
  to.add("ip.isCanonical", "string -> bool", is_canonical, price::read_twice);
  to.add("string", "# -> string; IP CIDR", printed_address, price::one, growth::printed);
  to.add(".family", "IP -> int",
         [](arguments a, evaluation&) { return of_integer(a[0].size == 4 ? 4 : 6); });
  to.add(".isUnspecified", "IP -> bool", address_is<is_unspecified>);
  to.add(".isLoopback", "IP -> bool", address_is<is_loopback>);
  to.add(".isLinkLocalMulticast", "IP -> bool", address_is<is_link_multicast>);
  to.add(".isLinkLocalUnicast", "IP -> bool", address_is<is_link_unicast>);
  to.add(".isGlobalUnicast", "IP -> bool", address_is<is_global_unicast>);
  to.add("cidr", "string -> CIDR", to_network, price::read_first);
  to.add("isCIDR", "string -> bool", succeeds<to_network>, price::read_first);
  to.add(".containsIP", "CIDR # -> bool; IP string", network_contains<to_address>,
         price::read_second);
  to.add(".containsCIDR", "CIDR # -> bool; CIDR string", network_contains<to_network>,
         price::read_second);
  to.add(".ip", "CIDR -> IP",
         [](arguments a, evaluation&) { return of_text(bytes_of(a[0]), kind::ip); });
  to.add(".prefixLength", "CIDR -> int",
         [](arguments a, evaluation&) { return of_size(prefix_length(a[0])); });
  to.add(".masked", "CIDR -> CIDR", [](arguments a, evaluation& run) {
    return run.text(masked(a[0], prefix_length(a[0])) + a[0].text().back(), kind::cidr);
  });
}

} // namespace troupe::cel

#include "netd/dns/message.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>

namespace troupe::dns {

std::optional<name> parse_name(std::string_view text) {
  constexpr std::size_t longest_text = 253;
  constexpr std::size_t longest_label = 63;
  if (text.ends_with('.'))
    text.remove_suffix(1);
  if (text.size() > longest_text)
    return std::nullopt;
  name out;
  for (;;) {
    auto label = text.substr(0, text.find('.'));
    if (label.empty() || label.size() > longest_label)
      return std::nullopt;
    out.emplace_back(label);
    if (label.size() == text.size())
      return out;
    text.remove_prefix(label.size() + 1);
  }
}

name lowered(name of) {
  for (auto& label : of)
    for (auto& c : label)
      if (c >= 'A' && c <= 'Z')
        c = static_cast<char>(c - 'A' + 'a');
  return of;
}

bool is_within(const name& which, const name& zone) {
  return which.size() >= zone.size() && std::equal(zone.rbegin(), zone.rend(), which.rbegin());
}

std::string packed(const name& of) {
  std::string out;
  for (const auto& label : of) {
    out += static_cast<char>(label.size());
    out += label;
  }
  out += '\0';
  return out;
}

std::string packed(std::uint16_t number) {
  return {static_cast<char>(number >> 8U), static_cast<char>(number & 0xffU)};
}

std::string packed_address(const std::string& text) {
  std::array<char, 16> bytes{};
  if (text.find('\0') != std::string::npos)
    return {};
  if (inet_pton(AF_INET, text.c_str(), bytes.data()) == 1)
    return {bytes.data(), 4};
  if (inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1)
    return {bytes.data(), bytes.size()};
  return {};
}

} // namespace troupe::dns

#include "config/base/printable.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

namespace troupe {
namespace {

struct code_point {
  std::uint32_t value = 0;
  std::size_t bytes = 0; // 0: the text does not begin with one
};

/// Overlong forms and surrogates are no UTF-8.
code_point first_code_point(std::string_view text) {
  constexpr std::array<std::uint32_t, 5> least{0, 0, 0x80, 0x800, 0x10000};
  std::uint32_t value = static_cast<unsigned char>(text.front());
  if (value < 0x80)
    return {value, 1};
  std::size_t bytes = 2 + (value >= 0xE0 ? 1U : 0U) + (value >= 0xF0 ? 1U : 0U);
  if (value < 0xC0 || value >= 0xF8 || text.size() < bytes)
    return {};
  value &= 0x7FU >> bytes;
  for (auto c : text.substr(1, bytes - 1)) {
    auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xC0U) != 0x80U)
      return {};
    value = value << 6U | (byte & 0x3FU);
  }
  auto valid = value >= least.at(bytes) && value <= 0x10FFFF && (value < 0xD800 || value > 0xDFFF);
  return valid ? code_point{value, bytes} : code_point{};
}

bool steers_terminal(std::uint32_t c) {
  return (c < 0x20 && c != '\n' && c != '\t') || (c >= 0x7F && c <= 0x9F) || c == 0x61C
         || c == 0x200E || c == 0x200F || (c >= 0x2028 && c <= 0x202E)
         || (c >= 0x2066 && c <= 0x2069);
}

void append_hex(std::string& out, std::string_view start, std::uint32_t value, unsigned digits) {
  constexpr std::string_view hex = "0123456789abcdef";
  out += start;
  while (digits-- > 0)
    out += hex[(value >> (4 * digits)) & 15U];
}

bool is_plain_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string with_escapes(std::string_view text, bool one_line) {
  if (is_plain_ascii(text))
    return std::string{text};
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    auto c = first_code_point(text);
    if (c.bytes == 0)
      append_hex(out, "\\x", static_cast<unsigned char>(text.front()), 2);
    else if (steers_terminal(c.value))
      append_hex(out, "\\u", c.value, 4);
    else if (one_line && c.value < 0x20)
      out += c.value == '\n' ? "\\n" : "\\t";
    else
      out += text.substr(0, c.bytes);
    text.remove_prefix(std::max<std::size_t>(c.bytes, 1));
  }
  return out;
}

} // namespace

std::string printable(std::string_view text) { return with_escapes(text, false); }

std::string printable_line(std::string_view text) { return with_escapes(text, true); }

bool is_printable(std::string_view text) { return is_plain_ascii(text) || printable(text) == text; }

} // namespace troupe

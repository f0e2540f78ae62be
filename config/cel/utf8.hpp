// Strings are UTF-8, and the language counts them in code points.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::cel {

inline bool starts_character(char byte) { return (static_cast<unsigned>(byte) & 0xc0U) != 0x80U; }

inline std::size_t count_characters(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), starts_character));
}

/// The offset behind the character that starts at `at`.
inline std::size_t behind_character(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && !starts_character(text[at]);)
    ++at;
  return at;
}

/// The offset of a character, or of the end; npos if `index` is outside of the text.
inline std::size_t offset_of_character(std::string_view text, std::int64_t index) {
  std::size_t at = 0;
  for (; index > 0 && at < text.size(); --index)
    at = behind_character(text, at);
  return index == 0 ? at : std::string_view::npos;
}

inline void append_character(std::string& out, std::uint32_t code) {
  const unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>(more == 0 ? code : (0xff80U >> more) | (code >> (6 * more)));
  for (auto left = more; left > 0; --left)
    out += static_cast<char>(0x80U | ((code >> (6 * (left - 1))) & 0x3fU));
}

bool is_utf8(std::string_view bytes);

} // namespace troupe::cel

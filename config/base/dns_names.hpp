// Names of masters and nodes, and what is made of them where less fits.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe {

inline constexpr std::size_t longest_member_name = 253;
inline constexpr std::string_view member_name_rule =
  "at most 253 lower-case letters, digits, '-' and '.', with a letter or digit at both ends of "
  "each part";

/// A DNS subdomain, as Kubernetes wants it of a Node.
inline bool is_member_name(std::string_view text) {
  auto has = [&](std::string_view part) { return text.find(part) != std::string_view::npos; };
  auto is_mark = [](char c) { return c == '-' || c == '.'; };
  return !text.empty() && text.size() <= longest_member_name && !is_mark(text.front())
         && !is_mark(text.back()) && !has("..") && !has(".-") && !has("-.")
         && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.")
              == std::string_view::npos;
}

/// The name, if it has at most `most` (20 or more) bytes. Else its start and a hash of the whole,
/// so that different names stay different. A DNS subdomain stays one.
inline std::string fitted_name(std::string_view name, std::size_t most) {
  if (name.size() <= most)
    return std::string{name};
  constexpr std::size_t digits = 16;
  std::uint64_t hash = 0xcbf29ce484222325U; // FNV-1a
  for (const unsigned char c : name)
    hash = (hash ^ c) * 0x100000001b3U;
  auto start = name.substr(0, most - digits - 1);
  auto out = std::string{start.substr(0, start.find_last_not_of("-.") + 1)} + '-';
  for (std::size_t i = 0; i < digits; ++i, hash >>= 4U)
    out += "0123456789abcdef"[hash & 15U];
  return out;
}

} // namespace troupe

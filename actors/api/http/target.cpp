#include "actors/api/http/mapping.hpp"

#include <algorithm>
#include <optional>

namespace troupe::http {
namespace {

std::optional<unsigned> hex_digit(char c) {
  if (c >= '0' && c <= '9')
    return static_cast<unsigned>(c - '0');
  if (c >= 'a' && c <= 'f')
    return static_cast<unsigned>(c - 'a') + 10;
  if (c >= 'A' && c <= 'F')
    return static_cast<unsigned>(c - 'A') + 10;
  return std::nullopt;
}

result<std::string> decoded(std::string_view text, bool plus_is_space) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '+' && plus_is_space) {
      out += ' ';
    } else if (text[i] != '%') {
      out += text[i];
    } else {
      auto high = i + 2 < text.size() ? hex_digit(text[i + 1]) : std::nullopt;
      auto low = i + 2 < text.size() ? hex_digit(text[i + 2]) : std::nullopt;
      if (!high || !low)
        return failure{.reason = reason::bad_request,
                       .message = "invalid URL escape in \"" + std::string{text} + "\""};
      out += static_cast<char>(*high << 4 | *low);
      i += 2;
    }
  }
  return out;
}

std::string_view cut_target(std::string_view& text, char mark) {
  auto at = std::min(text.find(mark), text.size());
  auto out = text.substr(0, at);
  text.remove_prefix(std::min(at + 1, text.size()));
  return out;
}

} // namespace

std::string_view target::option(std::string_view name) const {
  for (const auto& [key, value] : query)
    if (key == name)
      return value;
  return {};
}

bool target::has(std::string_view name) const {
  return std::any_of(query.begin(), query.end(), [name](const auto& q) { return q.first == name; });
}

bool target::is_on(std::string_view name) const {
  auto value = option(name);
  return has(name) && value != "0" && !same_name(value, "false");
}

std::string percent_encoded(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  constexpr std::string_view plain = "-._~";
  std::string out;
  for (char c : text) {
    auto letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    auto byte = static_cast<unsigned char>(c);
    if (letter || plain.find(c) != plain.npos)
      out += c;
    else
      out.append({'%', digits[byte >> 4U], digits[byte & 15U]});
  }
  return out;
}

result<target> parse_target(std::string_view text) {
  if (!text.starts_with('/'))
    return failure{.reason = reason::bad_request,
                   .message = "the request target must be a path: \"" + std::string{text} + "\""};
  target out;
  auto rest = text.substr(0, text.find('#'));
  auto path = cut_target(rest, '?');
  out.path = path;
  while (!path.empty()) {
    auto segment = cut_target(path, '/');
    if (segment.empty())
      continue;
    OR_RETURN(auto name, decoded(segment, false));
    out.segments.push_back(std::move(name));
  }
  while (!rest.empty()) {
    auto pair = cut_target(rest, '&');
    if (pair.empty())
      continue;
    OR_RETURN(auto key, decoded(cut_target(pair, '='), true));
    OR_RETURN(auto value, decoded(pair, true));
    out.query.emplace_back(std::move(key), std::move(value));
  }
  return out;
}

} // namespace troupe::http

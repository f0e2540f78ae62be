#include "actors/kubelet/pod/env_file.hpp"

#include "config/base/encoding.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace {

constexpr std::string_view blanks = " \t\r";

/// Takes so many bytes off the front, or all that there are.
std::string_view take_front(std::string_view& text, std::size_t count) {
  auto out = text.substr(0, count);
  text.remove_prefix(out.size());
  return out;
}

/// Takes the rest of a line. True: it said nothing.
bool take_remark(std::string_view& text) {
  take_front(text, text.find_first_not_of(blanks));
  auto rest = take_front(text, text.find('\n'));
  return rest.empty() || rest.front() == '#';
}

/// What follows a `=`, to the end of its last line. A failure says what is wrong.
result<std::string> take_value(std::string_view& text) {
  if (text.starts_with('\'')) {
    text.remove_prefix(1);
    auto value = take_front(text, text.find('\''));
    if (take_front(text, 1).empty())
      return failure{reason::invalid, "its quote is not closed"};
    if (!take_remark(text))
      return failure{reason::invalid, "something follows the closing quote"};
    return std::string{value};
  }
  auto line = take_front(text, text.find('\n'));
  if (line.starts_with('"'))
    return failure{reason::invalid, "it has double quotes"};
  if (line.find_first_of(blanks) == 0) // as in a shell
    return std::string{};
  return std::string{line.substr(0, line.find_last_not_of(blanks) + 1)};
}

} // namespace

result<std::string> value_in_file(std::string_view bytes, const std::string& key) {
  auto whole = to_utf8(bytes);
  if (!whole || whole->find('\0') != std::string::npos)
    return failure{reason::invalid, "it is no text in a known encoding: write it as UTF-8"};
  for (std::string_view text = *whole;;) {
    take_front(text, text.find_first_not_of(" \t\r\n"));
    if (text.empty())
      return failure{reason::not_found, "it has no key " + key};
    if (text.front() == '#') {
      take_remark(text);
      continue;
    }
    auto before = std::string_view{*whole}.substr(0, whole->size() - text.size());
    auto name = take_front(text, text.find_first_of("=\n"));
    auto named = take_front(text, 1) == "=" && !name.empty()
                 && blanks.find(name.back()) == std::string_view::npos;
    auto value = named ? take_value(text) : failure{reason::invalid, "it does not begin with KEY="};
    if (!value)
      return failure{reason::invalid, "line " + std::to_string(std::ranges::count(before, '\n') + 1)
                                        + ": " + value.error().message + ": write KEY='value'"};
    if (name == key)
      return value;
  }
}

} // namespace troupe::kubelet

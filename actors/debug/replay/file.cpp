#include "actors/debug/replay/file.hpp"

#include "config/codec/json.hpp"

namespace troupe::debug {
namespace {

constexpr int file_format = 1;
constexpr auto format_key = "troupe_recording";
constexpr auto no_recording = "this is no file of `troupe record`";

failure unreadable(std::string why) {
  return {.reason = reason::invalid, .message = std::move(why)};
}

/// How long the object is with which `text` begins.
result<std::size_t> object_length(std::string_view text) {
  if (text.front() != '{')
    return unreadable(no_recording);
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto c = text[at];
    if (c == '"')
      quoted = !quoted;
    else if (quoted)
      at += c == '\\' ? 1 : 0;
    else if ((c == '{' || c == '[') && ++depth > 2 * codec::max_depth)
      return unreadable("it is nested too deep");
    else if ((c == '}' || c == ']') && --depth == 0)
      return at + 1;
  }
  return unreadable("the last step is cut off; remove it to replay those before");
}

} // namespace

json head_of(const std::string& process, const std::string& path, instant began) {
  return {{format_key, file_format},
          {"process", process},
          {"actor", path},
          {"began", api::format_time(began)}};
}

json thrown(const std::exception& e) {
  return json::array({{{"do", "throw"}, {"message", e.what()}}});
}

result<script> read_script(std::string_view text) {
  constexpr auto blank = " \t\r\n";
  script out;
  for (auto at = text.find_first_not_of(blank); at != std::string_view::npos;) {
    auto length = object_length(text.substr(at));
    if (!length)
      return unreadable("line " + std::to_string(std::ranges::count(text.substr(0, at), '\n') + 1)
                        + ": " + length.error().message);
    if (out.head.is_null())
      out.head = json::parse(text.substr(at, *length), nullptr, false);
    else
      out.steps.push_back(text.substr(at, *length));
    at = text.find_first_not_of(blank, at + *length);
  }
  if (!out.head.contains(format_key) || !out.head["actor"].is_string())
    return unreadable(no_recording);
  if (out.head[format_key] != file_format)
    return unreadable("its format is " + line_of(out.head[format_key]) + ": use a newer troupe");
  out.path = out.head["actor"];
  return out;
}

} // namespace troupe::debug

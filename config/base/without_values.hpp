// What is wrong with a file, for readers who may not read the file: events, conditions, logs.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace troupe {

/// A message of the YAML reader or of validation, up to where it could begin to quote a value. The
/// position, the field's name, the kind of fault and the expected type stay.
inline std::string without_values(std::string_view message) {
  auto end = message.size();
  for (const std::string_view fault :
       {": Invalid value", ": Unsupported value", ": Duplicate value", ": Not found", ": Forbidden",
        ": duplicate entries"})
    if (const auto at = message.find(fault); at != std::string_view::npos)
      end = std::min(end, at + fault.size());
  // "error at line 1, column 2: WHAT: TEXT"
  if (const auto at = message.find("error at line "); at != std::string_view::npos)
    if (const auto what = message.find(": ", at); what != std::string_view::npos)
      end = std::min(end, message.find(": ", what + 1));
  std::string out{message.substr(0, end)};
  // Of this fault only, not of the next in a list.
  const auto rest =
    message.substr(end, std::min(message.find(", ", end), message.find('\n', end)) - end);
  for (const std::string_view wanted :
       {"must be of type string", "must be of type integer", "must be of type number",
        "must be of type boolean", "must be of type array", "must be of type object",
        "must be base64"})
    if (rest.find(wanted) != std::string_view::npos)
      return out.append(": ").append(wanted);
  return out;
}

} // namespace troupe

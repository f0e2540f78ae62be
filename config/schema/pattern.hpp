// Kubernetes reads regular expressions as Go does.
#pragma once

#include <string>
#include <string_view>

namespace troupe::schema {

/// The same pattern for Debian's RE2, which knows a named group only as (?P<name>...).
inline std::string re2_form(std::string_view pattern) {
  std::string out;
  for (auto in_class = false; !pattern.empty();) {
    auto named =
      !in_class && pattern.starts_with("(?<") && pattern.substr(3, 1).find_first_of("=!") != 0;
    auto piece = pattern.substr(0, named || pattern[0] == '\\' ? 2 : 1);
    in_class = piece == "[" || (in_class && piece != "]");
    out.append(piece).append(named ? "P" : "");
    pattern.remove_prefix(piece.size());
  }
  return out;
}

} // namespace troupe::schema

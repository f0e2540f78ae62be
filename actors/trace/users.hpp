// Whom the user of a recorded request names. An impersonation is recorded as "admin as jane", and
// is a request of both.
#pragma once

#include "actors/trace/words.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace troupe::traces {

/// Of the user in a record (kernel/trace/asker.cpp); a longer one is cut.
inline constexpr std::size_t user_bytes = 64;
/// The word of all users that were cut: no name has a line feed.
inline word cut_user() { return user_word("\n"); }

/// The whole text, who asked, and as whom. All are the same without an impersonation.
inline std::array<std::string_view, 3> users_in(std::string_view recorded) {
  constexpr std::string_view as = " as ";
  auto at = recorded.find(as);
  return {recorded, recorded.substr(0, at),
          at == std::string_view::npos ? recorded : recorded.substr(at + as.size())};
}

/// A name that was cut matches by what is left of it.
inline bool names_user(std::string_view recorded, std::string_view wanted) {
  auto all = users_in(recorded);
  return std::ranges::count(all, wanted) > 0
         || (recorded.size() >= user_bytes && !all.back().empty()
             && wanted.starts_with(all.back()));
}

} // namespace troupe::traces

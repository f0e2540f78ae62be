// What a data directory knows of where the masters are.
//
//   DATA_DIR/masters        of a node: NAME=HOST:PORT of each master, as it was last told
//   DATA_DIR/master-hints   the same form, by `troupe member locate`: where to look for a lost one
#pragma once

#include "config/base/result.hpp"
#include "config/settings/common.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::address {

struct place {
  std::string host;
  std::uint16_t port = 0;
  bool operator==(const place&) const = default;
};
/// Of HOST:PORT or [HOST]:PORT; none: it is neither.
std::optional<place> place_of(const std::string& text);
std::string text_of(const place& at);

inline constexpr auto masters_list = "masters";
inline constexpr auto master_hints = "master-hints";

/// A file that is missing knows nobody; damaged lines are skipped.
std::vector<settings::peer> read_masters(const std::string& data_dir,
                                         const char* file = masters_list);
result<void> write_masters(const std::string& data_dir, const std::vector<settings::peer>& all,
                           const char* file = masters_list);

} // namespace troupe::address

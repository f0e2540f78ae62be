// Secondary indexes: the records of a prefix, found by what they contain. An index is derived from
// the view that is asked (derived.hpp), so it is exact for that view.
#pragma once

#include "store/base/view.hpp"

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace troupe::store {

struct filing {
  std::string prefix; // of the records that are filed
  std::string name;   // filings of one prefix and name must file alike
  /// Under what a record with this value is found. Pure, and owns all it refers to.
  std::function<std::vector<std::string>(std::string_view value)> terms;
};

/// How many entries there are under these terms; nothing when the view has no index.
std::optional<std::uint64_t> count_filed(const view& in, const filing& by,
                                         std::span<const std::string> terms);

/// As view::scan, but may leave out records that are filed under none of `terms`. It leaves out
/// none when the view has no index, so `visit` must test each. `r.prefix` starts with `by.prefix`.
void scan_filed(const view& in, const filing& by, std::span<const std::string> terms,
                const range& r, const std::function<bool(const record_ptr&)>& visit);

/// The same over all of `by.prefix`.
inline void scan_filed(const view& in, const filing& by, std::span<const std::string> terms,
                       const std::function<bool(const record_ptr&)>& visit) {
  scan_filed(in, by, terms, {.prefix = by.prefix, .from = {}, .limit = 0}, visit);
}

} // namespace troupe::store

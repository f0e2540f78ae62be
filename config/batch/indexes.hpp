// Sets of a Job's indexes, as its status and its success policy write them: "1,3-5,7".
#pragma once

#include "config/base/result.hpp"

#include <map>
#include <string>
#include <string_view>

namespace troupe::batch {

/// Indexes are in [0, 2^31). Time and memory go by the number of ranges, not of indexes.
class indexes {
public:
  /// Ranges in increasing order, all below `limit`; fails with `invalid` in Kubernetes' words.
  static result<indexes> parse(std::string_view text, std::int64_t limit = std::int64_t{1} << 31);
  std::string text() const;

  void add(std::int64_t index) { add(index, index); }
  /// Those below `limit`.
  indexes below(std::int64_t limit) const;

  bool contains(std::int64_t index) const { return first_missing(index) != index; }
  /// The lowest index from `from` on that is not in the set.
  std::int64_t first_missing(std::int64_t from) const;
  std::int64_t size() const;
  /// How many are in both sets.
  std::int64_t shared_with(const indexes& other) const;

  bool operator==(const indexes&) const = default;

private:
  /// Requires that the range is in the set whole or not at all.
  void add(std::int64_t first, std::int64_t last);

  std::map<std::int64_t, std::int64_t> ranges_; // first to last; no two touch
};

} // namespace troupe::batch

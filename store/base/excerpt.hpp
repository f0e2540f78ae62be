// The records of one prefix at one moment, and how two such moments differ. An excerpt shares the
// nodes of the index and keeps no other record alive. What two excerpts share is not looked at, so
// a difference costs what has changed.
#pragma once

#include "store/base/index.hpp"

#include <functional>
#include <string_view>
#include <vector>

namespace troupe::store {

/// `before` is null for a new key, `now` for one that is gone.
using difference_visitor = std::function<void(const record_ptr& before, const record_ptr& now)>;

class excerpt {
public:
  excerpt() = default; // of no records
  /// O(log n).
  excerpt(const record_index& of, std::string_view prefix);

  /// Visits each key whose record is not the very same in `now`, in byte order.
  void compare(const excerpt& now, const difference_visitor& visit) const;

private:
  struct piece { // one of the two
    record_index::link tree;
    record_ptr one;
  };
  class cursor;
  /// `from_inside`, `to_inside`: the lower and the upper bound of `at` start with the prefix.
  void cover(const record_index::link& at, std::string_view prefix, bool from_inside,
             bool to_inside);

  std::vector<piece> pieces_; // in byte order
};

} // namespace troupe::store

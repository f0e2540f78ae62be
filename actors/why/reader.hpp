// All that one question reads passes here, and is counted against its limits.
#pragma once

#include "actors/why/facts.hpp"
#include "actors/why/limits.hpp"
#include "config/base/bytes.hpp"

#include <functional>

namespace troupe::why {

struct fetched {
  int http_code = 200;
  shared_bytes body;
};

/// What a question needs of the world.
struct source {
  /// One GET. A failure is of the connection, or too_large: the body has more than `most_bytes`,
  /// and the rest was not read.
  std::function<result<fetched>(const std::string& target, std::string_view accept,
                                std::size_t most_bytes)>
    get;
  std::function<instant()> now;
};

/// What the API refuses is in the reply, and so is a read that is given up at a limit, as
/// too_large. A failure is the source's.
class reader {
public:
  reader(source from, const limits& within);

  /// An object, or all pages of a list. Of a list that is given up nothing is kept.
  result<reply> objects(const read& r);
  /// Any other JSON document.
  result<reply> document(const std::string& target, std::string_view accept);

  bool is_late() const { return from_.now() >= until_; }
  /// Whether some read was given up.
  bool met_limit() const { return met_limit_; }

private:
  /// What one read may still take, in bytes.
  struct allowance {
    std::size_t read = 0;
    std::size_t held = 0;
  };
  allowance next_allowance() const;
  result<reply> page(const std::string& target, std::string_view accept, allowance& left);
  reply give_up(std::string why);

  source from_;
  limits left_;
  instant until_;
  bool met_limit_ = false;
};

} // namespace troupe::why

#include "actors/storage/gathering.hpp"

#include <algorithm>
#include <utility>

namespace troupe::storage {

void gathering::add(std::size_t commands, std::size_t bytes, instant now) {
  commands_ += commands;
  bytes_ += bytes;
  first_write_ = first_write_.value_or(now);
}

void gathering::add_renewal(std::size_t bytes, instant now) {
  if (now - std::exchange(last_renewal_, now) >= renewal_at_most || now < wait_again_)
    return add(1, bytes, now);
  ++commands_;
  bytes_ += bytes;
  first_renewal_ = first_renewal_.value_or(now);
  last_waiting_ = now;
}

std::optional<instant> gathering::due(bool behind) const {
  const auto full = commands_ >= full_commands || bytes_ >= full_bytes;
  std::optional<instant> out;
  if (first_write_) {
    const auto many_nodes = *first_write_ < last_waiting_ + renewal_at_most;
    out = *first_write_ + (behind && many_nodes && !full ? behind_at_most : duration{});
  }
  if (first_renewal_)
    out = std::min(out.value_or(instant::max()),
                   *first_renewal_ + (full ? duration{} : renewal_at_most));
  return out;
}

void gathering::taken() {
  if (first_renewal_ && commands_ == 1)
    wait_again_ = *first_renewal_ + after_vain_wait;
  commands_ = bytes_ = 0;
  first_write_ = first_renewal_ = std::nullopt;
}

} // namespace troupe::storage

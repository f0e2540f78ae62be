#include "config/cel/cost.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

std::uint64_t part_of(std::uint64_t size, std::uint64_t divisor) {
  return size / divisor + (size % divisor == 0 ? 0 : 1);
}
std::uint64_t reading(std::uint64_t bytes) { return part_of(bytes, 10); }

/// What the last argument says, if it is a number that is written out and not negative.
std::optional<std::uint64_t> written_count(const node& call) {
  const auto& last = call.parts.back().constant;
  if (last.is(kind::integer) && last.integer >= 0)
    return last.integer;
  return std::nullopt;
}

std::uint64_t size_after_replacing(const node& call, std::span<const type> given) {
  const std::uint64_t shortest = call.parts[1].constant.size; // 0 unless it is written out
  if (shortest == 0)
    return plus(given[0].most, times(plus(given[0].most, 1), given[2].most));
  return given[2].most <= shortest ? given[0].most
                                   : times(part_of(given[0].most, shortest), given[2].most);
}

void set_size(growth rule, const node& call, std::span<const type> given, type& gives) {
  constexpr std::uint64_t longest_printed = 50; // a number, a time, an address
  switch (rule) {
  case growth::by_type: break;
  case growth::printed: gives.most = longest_printed; break;
  case growth::same: gives.most = given[0].most; break;
  case growth::sum: gives.most = plus(given[0].most, given[1].most); break;
  case growth::counted: gives.most = written_count(call).value_or(largest_text); break;
  case growth::replaced: gives.most = size_after_replacing(call, given); break;
  case growth::pieces:
    gives = list_of({kind::string, given[0].most}, written_count(call).value_or(given[0].most));
    break;
  case growth::joined:
    gives.most = times(given[0].most, given[0].inner().most);
    if (given.size() > 1 && given[0].most > 0)
      gives.most = plus(gives.most, times(given[0].most - 1, given[1].most));
    break;
  }
}

} // namespace

std::uint64_t cost_of(price rule, std::uint64_t first, std::uint64_t second) {
  switch (rule) {
  case price::one: return 1;
  case price::read_first: return reading(first);
  case price::read_second: return reading(second);
  case price::read_twice: return part_of(first, 5);
  case price::read_both: return reading(plus(first, second));
  case price::read_shorter: return reading(std::min(first, second));
  case price::search: return times(reading(first), reading(second));
  case price::pattern: return times(reading(plus(first, 1)), part_of(second, 4));
  case price::named_pattern: return times(reading(second), 8);
  case price::each_of_first:
  case price::read_each: return first;
  case price::each_of_second: return second;
  case price::each_pair: return plus(1, times(first, second));
  case price::each_own_pair: return times(2, times(first, first));
  case price::authorization: return 350'000;
  }
  return 1;
}

std::uint64_t estimate_call(const overload& called, const node& call, std::span<const type> given,
                            type& gives) {
  set_size(called.grows, call, given, gives);
  if (called.grows == growth::joined)
    return reading(gives.most);
  auto size = [&](std::size_t i) { return i < given.size() ? given[i].most : 0; };
  auto out = cost_of(called.costs, size(0), size(1));
  if (called.costs == price::read_each)
    if (auto each = given[0].inner(); each.is(kind::string) || each.is(kind::bytes))
      return times(out, 1 + reading(each.most));
  return out;
}

} // namespace troupe::cel

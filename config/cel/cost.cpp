#include "config/cel/cost.hpp"

#include "config/cel/utf8.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

std::uint64_t part_of(std::uint64_t size, std::uint64_t divisor) {
  return size / divisor + (size % divisor == 0 ? 0 : 1);
}
std::uint64_t reading(std::uint64_t bytes) { return part_of(bytes, 10); }

/// Nothing unless it is written out and not negative.
std::optional<std::uint64_t> written_number(const node& n) {
  if (n.constant.is(kind::integer) && n.constant.integer >= 0)
    return n.constant.integer;
  return std::nullopt;
}
std::optional<std::uint64_t> written_count(const node& call) {
  return written_number(call.parts.back());
}

/// Kubernetes has a price for text.matches(pattern), and none for this.
bool is_plain_matches(const node& call) { return call.name == "matches" && !call.on_receiver; }

/// What lists and maps hold counts as work when it is compared.
std::uint64_t cost_of_reading(const value& v) {
  return v.is(kind::string) || v.is(kind::bytes) ? v.size / 10
         : v.is(kind::list) || v.has_keys()      ? 0
                                                 : 1;
}

void set_fare_of_call(node& n) {
  auto in_written_list = n.name == "@in" && n.parts[1].constant.is(kind::list);
  // these have their prices by overload: none, unless the types leave just one
  auto by_overload = n.name.starts_with('_') || n.name == "@in" || n.name == "string"
                     || n.name == "bytes" || n.name == "sort" || n.name == "reverse";
  n.flat = in_written_list || is_plain_matches(n) || (by_overload && n.overloads.size() > 1);
  n.fare = n.flat && !in_written_list ? 1 : 0;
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
  case growth::sliced: {
    auto end = std::min(written_count(call).value_or(UINT64_MAX), given[0].most);
    gives.most = end - std::min(end, written_number(call.parts[1]).value_or(0));
    break;
  }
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
  case price::own: return 0;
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

std::uint64_t cost_of(price rule, const value& first, const value& second, evaluation& run) {
  if (rule == price::read_each) {
    if (!first.is(kind::list))
      return cost_of_reading(first);
    run.work(first.size);
    std::uint64_t sum = 0;
    for (std::size_t i = 0; i < first.size; ++i)
      sum += cost_of_reading(element(first, i, run));
    return sum;
  }
  auto by_bytes = cost_of(rule, size_for_cost(first), size_for_cost(second));
  auto size = [&](const value& v) -> std::uint64_t {
    constexpr std::uint64_t bytes_of_a_unit = 40; // at most; what lies beyond changes no price
    return v.is(kind::string)
             ? count_characters(v.text().substr(0, times(by_bytes, bytes_of_a_unit)))
             : size_for_cost(v);
  };
  return by_bytes <= 1 ? by_bytes : cost_of(rule, size(first), size(second));
}

void set_fare(node& n) {
  if (n.what == step::call)
    return set_fare_of_call(n);
  n.fare = n.what == step::or_else  ? 0
           : n.what >= step::filter ? 1 // its empty start is a constant
                                    : static_cast<std::uint8_t>(cost_of(n.what));
  if (n.what == step::choice)
    for (auto& branch : std::span{n.parts}.subspan(1)) {
      auto* start = &branch;
      while (start->what == step::select || start->what == step::index || start->what == step::has)
        start = start->parts.data();
      if (start->what == step::variable || start->what == step::local)
        start->fare = 0;
    }
  if (n.what == step::index && n.parts[1].what != step::constant)
    n.fare = 0; // the key pays
}

std::uint64_t estimate_call(const overload& called, const node& call, std::span<const type> given,
                            type& gives) {
  set_size(called.grows, call, given, gives);
  if (called.grows == growth::joined)
    return reading(gives.most);
  if (is_plain_matches(call))
    return 1;
  if (called.costs == price::read_each && !given[0].is(kind::list))
    return reading(given[0].most);
  auto size = [&](std::size_t i) { return i < given.size() ? given[i].most : 0; };
  auto out = cost_of(called.costs, size(0), size(1));
  if (called.costs == price::read_each)
    if (auto each = given[0].inner(); each.is(kind::string) || each.is(kind::bytes))
      return times(out, 1 + reading(each.most));
  return out;
}

} // namespace troupe::cel

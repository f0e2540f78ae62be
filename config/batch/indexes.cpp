#include "config/batch/indexes.hpp"

#include "config/batch/words.hpp"

#include <algorithm>

namespace troupe::batch {

result<indexes> indexes::parse(std::string_view text, std::int64_t limit) {
  indexes out;
  if (text.empty())
    return out;
  auto shown = [](std::string_view part) { return '"' + std::string{part} + '"'; };
  std::int64_t previous = -1;
  for (auto range : pieces(text, ",")) {
    auto ends = pieces(range, "-");
    if (ends.size() > 2)
      return malformed("the fragment " + shown(range)
                       + " violates the requirement that an index interval can have at most two "
                         "parts separated by '-'");
    std::optional<std::int64_t> first;
    for (auto end : ends) {
      auto index = natural(end);
      if (!index)
        return malformed("cannot convert string to integer for index: " + shown(end));
      if (*index >= limit)
        return malformed("too large index: " + shown(end));
      if (*index <= previous)
        return malformed("non-increasing order, previous: " + std::to_string(previous)
                         + ", current: " + std::to_string(*index));
      previous = *index;
      first = first.value_or(previous);
    }
    out.add(first.value_or(previous), previous);
  }
  return out;
}

std::string indexes::text() const {
  std::string out;
  for (auto [first, last] : ranges_) {
    out += (out.empty() ? "" : ",") + std::to_string(first);
    if (last > first)
      out += (last == first + 1 ? "," : "-") + std::to_string(last);
  }
  return out;
}

void indexes::add(std::int64_t first, std::int64_t last) {
  if (contains(first))
    return;
  if (auto above = ranges_.extract(last + 1))
    last = above.mapped();
  if (contains(first - 1))
    first = std::prev(ranges_.upper_bound(first))->first;
  ranges_[first] = last;
}

indexes indexes::below(std::int64_t limit) const {
  indexes out;
  for (auto [first, last] : ranges_)
    if (first < limit)
      out.ranges_.emplace(first, std::min(last, limit - 1));
  return out;
}

std::int64_t indexes::first_missing(std::int64_t from) const {
  auto above = ranges_.upper_bound(from);
  return above == ranges_.begin() ? from : std::max(from, std::prev(above)->second + 1);
}

std::int64_t indexes::size() const {
  std::int64_t out = 0;
  for (auto [first, last] : ranges_)
    out += last - first + 1;
  return out;
}

std::int64_t indexes::shared_with(const indexes& other) const {
  std::int64_t out = 0;
  auto a = ranges_.begin();
  auto b = other.ranges_.begin();
  while (a != ranges_.end() && b != other.ranges_.end()) {
    out +=
      std::max<std::int64_t>(std::min(a->second, b->second) - std::max(a->first, b->first) + 1, 0);
    ++(a->second < b->second ? a : b);
  }
  return out;
}

} // namespace troupe::batch

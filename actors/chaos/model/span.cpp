#include "actors/chaos/model/span.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace troupe::chaos {

result<duration> read_span(std::string_view text) {
  static constexpr std::array<std::pair<std::string_view, duration>, 5> units{
    {{"ms", 1ms}, {"s", 1s}, {"m", 1min}, {"h", 1h}, {"d", 24h}}};
  static constexpr double longest = 100.0 * 365 * 24 * 3600 * 1e9; // ns
  const failure wrong{.reason = reason::bad_request,
                      .message = "'" + std::string{text}
                                 + "' is no span of time; write it as 250ms, 30s, 1m30s or 2h"};
  if (text == "0")
    return duration{};
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+'))
    text.remove_prefix(1);
  double sum = 0;
  do {
    double number = -1;
    auto read =
      std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
    text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
    const auto* unit =
      std::ranges::find_if(units, [&](const auto& u) { return text.starts_with(u.first); });
    if (unit == units.end() || !(number >= 0))
      return wrong;
    text.remove_prefix(unit->first.size());
    sum += number * static_cast<double>(unit->second.count());
  } while (!text.empty());
  if (sum > longest)
    return wrong;
  return duration{std::llround(negative ? -sum : sum)};
}

std::string span_text(duration span) {
  auto ms = std::chrono::round<std::chrono::milliseconds>(std::chrono::abs(span)).count();
  if (ms == 0)
    return "0s";
  std::string out = span < 0s ? "-" : "";
  if (ms < 1000)
    return out + std::to_string(ms) + "ms";
  for (auto [unit, size] : {std::pair{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}})
    if (ms >= size) {
      out += std::to_string(ms / size) + unit;
      ms %= size;
    }
  if (ms == 0)
    return out;
  auto fraction = "." + std::to_string(1000 + ms % 1000).substr(1);
  fraction.erase(ms % 1000 == 0 ? 0 : fraction.find_last_not_of('0') + 1);
  return out + std::to_string(ms / 1000) + fraction + "s";
}

} // namespace troupe::chaos

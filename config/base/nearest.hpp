// The word that somebody meant.
#pragma once

#include <algorithm>
#include <cctype>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe {

/// Levenshtein's distance, without regard to case.
inline std::size_t edit_distance(std::string_view a, std::string_view b) {
  auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j)
    row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    auto corner = std::exchange(row[0], i);
    for (std::size_t j = 1; j <= b.size(); ++j) {
      auto same = lower(a[i - 1]) == lower(b[j - 1]);
      auto best = std::min({row[j] + 1, row[j - 1] + 1, corner + (same ? 0 : 1)});
      corner = std::exchange(row[j], best);
    }
  }
  return row.back();
}

/// The first of `known` that is nearest to `word`; empty: none is near.
inline std::string_view nearest(std::string_view word, std::span<const std::string_view> known) {
  std::string_view out;
  auto best = std::max<std::size_t>(2, word.size() / 4) + 1;
  for (auto candidate : known)
    if (auto d = edit_distance(word, candidate); d < best) {
      best = d;
      out = candidate;
    }
  return out;
}

} // namespace troupe

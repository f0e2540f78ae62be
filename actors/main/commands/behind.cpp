#include "actors/main/commands/behind.hpp"

#include "config/base/printable.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::program {
namespace {

constexpr std::int64_t behind_from_ms = 250;
constexpr std::size_t behind_shown = 5;

std::int64_t behind_ms(const nlohmann::json& row) {
  return row.value("behind_ms", std::int64_t{0});
}

} // namespace

nlohmann::json behind_of(const nlohmann::json& actors) {
  nlohmann::json::array_t out;
  for (const auto& row : actors)
    if (behind_ms(row) >= behind_from_ms)
      out.push_back(row);
  std::ranges::stable_sort(out, std::greater{}, behind_ms);
  return out;
}

std::string behind_lines(const nlohmann::json& behind) {
  std::string out;
  for (std::size_t i = 0; i < std::min(behind.size(), behind_shown); ++i) {
    const auto& row = behind[i];
    out += printable_line("BEHIND " + row.value("process", "") + "/" + row.value("path", "")) + ": "
           + std::to_string(row.value("mailbox", std::uint64_t{0}))
           + " in its mailbox, the oldest for " + std::to_string(behind_ms(row)) + " ms\n";
  }
  if (behind.size() > behind_shown)
    out += "BEHIND and " + std::to_string(behind.size() - behind_shown) + " more\n";
  return out;
}

} // namespace troupe::program

#include "config/batch/zones.hpp"

#include "config/batch/words.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>

namespace troupe::batch {
namespace {

/// Abseil also takes paths, and remembers every name that it was asked for: it gets only files of a
/// database.
bool is_zone_name(const std::string& name) {
  auto plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '+';
  };
  for (auto part : pieces(name, "/"))
    if (part.empty() || !std::all_of(part.begin(), part.end(), plain))
      return false;
  return name != "localtime";
}

/// The system's comes first, since its updates bring new rules.
std::array<std::filesystem::path, 2> zone_databases() {
  std::error_code ignored;
  auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return {"/usr/share/zoneinfo", "/" / program.parent_path().parent_path() / "share/zoneinfo"};
}

} // namespace

result<absl::TimeZone> load_zone(const std::string& name) {
  static const auto databases = zone_databases();
  auto zone = absl::UTCTimeZone();
  if (name == "UTC")
    return zone;
  std::error_code ignored;
  if (is_zone_name(name))
    for (const auto& database : databases)
      if (auto file = database / name; std::filesystem::is_regular_file(file, ignored)
                                       && absl::LoadTimeZone(file.string(), &zone))
        return zone;
  return malformed("unknown time zone " + name);
}

} // namespace troupe::batch

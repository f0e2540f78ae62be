#include "config/pki/ownership.hpp"

#include <algorithm>
#include <fstream>

namespace troupe::pki {
namespace {

constexpr std::size_t head_bytes = std::size_t{1} << 20U;

bool holds_nothing(const std::filesystem::path& path) {
  std::error_code why;
  if (std::filesystem::is_regular_file(path, why))
    return std::filesystem::is_empty(path, why);
  const std::filesystem::directory_iterator entries{path, why};
  return !why && std::all_of(begin(entries), end(entries), [](const auto& entry) {
    return entry.path().filename() == "lost+found";
  });
}

std::string head_of(const std::filesystem::path& file) {
  std::string out(head_bytes, '\0');
  std::ifstream in{file, std::ios::binary};
  in.read(out.data(), static_cast<std::streamsize>(out.size()));
  out.resize(static_cast<std::size_t>(in.gcount()));
  return out;
}

} // namespace

bool is_taken(const std::filesystem::path& path) {
  std::error_code unknown; // then writing fails too, and says why
  return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

failure in_the_way(const std::filesystem::path& path, std::string_view why,
                   std::string_view otherwise) {
  return {.reason = reason::conflict,
          .message = path.string() + " is there already and " + std::string{why}
                     + "; it is left as it is: move it away, or " + std::string{otherwise}};
}

result<void> check_unused(const std::filesystem::path& dir, const std::vector<std::string>& names) {
  for (const auto& name : names)
    if (is_taken(dir / name) && !holds_nothing(dir / name))
      return in_the_way(dir / name, "belongs to something else",
                        "name another directory with --data-dir");
  return {};
}

result<void> check_replaceable(const std::filesystem::path& file, std::string_view what,
                               bool (*recognizes)(std::string_view head)) {
  if (!is_taken(file))
    return {};
  std::error_code unknown;
  if (std::filesystem::is_regular_file(file, unknown)) {
    // An empty file behind a link is what /dev/stdout looks like.
    auto empty =
      !std::filesystem::is_symlink(file, unknown) && std::filesystem::is_empty(file, unknown);
    if (empty || recognizes(head_of(file)))
      return {};
  }
  return in_the_way(file, "is not " + std::string{what}, "name another file");
}

} // namespace troupe::pki

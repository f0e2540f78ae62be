#include "runtime/containerd/damage.hpp"

#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace troupe::containerd {

namespace {

constexpr auto main_folder = "/io.containerd.metadata.v1.bolt";
constexpr auto layer_folder = "/io.containerd.snapshotter.v1.overlayfs";
constexpr auto blob_folder = "/io.containerd.content.v1.content";

/// Either of a bbolt file's first two pages is enough. One that cannot be read is not judged.
bool lacks_header(const std::string& path) {
  constexpr std::uint32_t magic = 0xED0CDAED;
  constexpr int page_header = 16;
  std::ifstream file{path, std::ios::binary};
  for (const int page : {0, getpagesize()}) {
    std::uint32_t word = 0;
    file.seekg(page + page_header).read(reinterpret_cast<char*>(&word), sizeof word);
    if (word == magic)
      return false;
  }
  return file.is_open() && !file.bad();
}

bool has_words(std::string_view text, std::string_view words) {
  return text.find(words) != std::string_view::npos;
}

} // namespace

std::string visible_damage(const options& with) {
  const auto main = with.root + main_folder + "/meta.db";
  const auto layers = with.root + layer_folder + "/metadata.db";
  for (const auto& path : {main, layers})
    if (lacks_header(path))
      return path + " is empty or overwritten";
  std::error_code unknown;
  if (std::filesystem::exists(layers, unknown) && !std::filesystem::exists(main, unknown)
      && !unknown)
    return main + " is missing";
  return {};
}

bool blames_databases(std::string_view output) {
  if (const auto at = output.find("failed to recover state"); at != std::string_view::npos) {
    const auto why = output.substr(at, output.find('\n', at) - at);
    return has_words(why, "failed to get metadata") || has_words(why, "failed to reserve");
  }
  // Go prints the stack of the goroutine that has crashed first, and an empty line after it.
  const auto crash = output.find(" [running");
  return crash != std::string_view::npos
         && has_words(output.substr(crash, output.find("\n\n", crash) - crash), "/bbolt");
}

std::string complaint_in(std::string_view output) {
  constexpr std::size_t longest = 300;
  while (!output.empty()) {
    const auto line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(output.size(), line.size() + 1));
    if (line.starts_with("panic: ") || line.starts_with("fatal error: ")
        || line.starts_with("containerd: "))
      return std::string{line.substr(0, longest)};
    const auto said = line.find(" msg=");
    if (said != std::string_view::npos
        && (has_words(line, " level=fatal ")
            || (has_words(line, "failed to load plugin") && has_words(line, "grpc.v1.cri"))))
      return std::string{line.substr(said + 1, longest)};
  }
  return {};
}

result<void> set_store_aside(const options& with) {
  const auto aside = with.root + "/damaged";
  std::error_code error;
  std::filesystem::create_directory(aside, error);
  auto move = [&](const char* folder) -> result<void> {
    if (access((with.root + folder).c_str(), F_OK) != 0)
      return {};
    CHECK_RETURN(runtime::remove_directory(aside + folder));
    std::filesystem::rename(with.root + folder, aside + folder, error);
    if (error)
      return system_failure("move " + with.root + folder + " aside", error.value());
    return {};
  };
  CHECK_RETURN(move(blob_folder));
  CHECK_RETURN(runtime::remove_directory(with.root + "/io.containerd.grpc.v1.cri"));
  CHECK_RETURN(runtime::remove_directory(with.root + layer_folder + "/snapshots"));
  CHECK_RETURN(move(main_folder));
  return runtime::remove_directory(with.root + layer_folder);
}

} // namespace troupe::containerd

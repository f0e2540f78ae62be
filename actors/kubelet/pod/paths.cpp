#include "actors/kubelet/pod/paths.hpp"

#include <filesystem>
#include <string>

namespace troupe::kubelet {
namespace {

failure bad_path(std::string_view what, std::string_view path, const char* rule) {
  constexpr std::size_t longest_shown = 256; // bytes
  return {.reason = reason::invalid,
          .message = std::string(what) + " \"" + std::string(path.substr(0, longest_shown))
                     + "\" must not " + rule};
}

} // namespace

result<void> check_below(std::string_view what, std::string_view path) {
  if (path.starts_with('/'))
    return bad_path(what, path, "be an absolute path");
  if (path.find('\0') != std::string_view::npos)
    return bad_path(what, path, "contain a NUL byte");
  if (('/' + std::string(path) + '/').find("/../") != std::string::npos)
    return bad_path(what, path, "contain '..'");
  return {};
}

result<void> check_file_path(std::string_view path) {
  CHECK_RETURN(check_below("path", path));
  constexpr std::size_t longest_path = 4096; // bytes; Linux takes no more
  if (path.size() > longest_path)
    return bad_path("path", path, "be longer than 4096 bytes");
  auto plain = std::filesystem::path(path).lexically_normal().string();
  if (plain.empty() || plain == ".")
    return bad_path("path", path, "be empty");
  if (plain.starts_with(".."))
    return bad_path("path", path, "start with '..'");
  return {};
}

} // namespace troupe::kubelet

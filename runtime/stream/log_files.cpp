#include "runtime/stream/log_files.hpp"

#include "runtime/stream/log_names.hpp"
#include "runtime/stream/log_reader.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>

namespace troupe::stream {

namespace {

namespace fs = std::filesystem;

constexpr std::streamoff longest_message = 4096;
constexpr std::size_t longest_log_end = 2048;
constexpr std::uint64_t lines_of_log_end = 80;

/// `N` of "N.log" and "N.log.TIME"; nothing: another file.
std::optional<std::uint64_t> run_of(const std::string& name) {
  std::uint64_t run = 0;
  auto [end, bad] = std::from_chars(name.data(), name.data() + name.size(), run);
  auto rest = std::string_view(name).substr(static_cast<std::size_t>(end - name.data()));
  if (bad != std::errc() || (rest != ".log" && !rest.starts_with(".log.")))
    return std::nullopt;
  return run;
}

std::vector<fs::path> renamed_of(const fs::path& log) {
  std::error_code error;
  std::vector<fs::path> out;
  for (const auto& entry : fs::directory_iterator(log.parent_path(), error))
    if (entry.path().filename().string().starts_with(log.filename().string() + "."))
      out.push_back(entry.path());
  std::sort(out.rbegin(), out.rend()); // their times sort as text
  return out;
}

std::string time_text() {
  std::array<char, 32> out{};
  auto now = std::time(nullptr);
  std::tm parts{};
  gmtime_r(&now, &parts);
  std::strftime(out.data(), out.size(), "%Y%m%d-%H%M%S", &parts);
  return out.data();
}

std::optional<rotated_log> rotate(const writer& who, const fs::path& log,
                                  const log_limits& limits) {
  std::error_code error;
  auto size = fs::file_size(log, error);
  if (error == std::errc::no_such_file_or_directory)
    return rotated_log{who.container_id, log, {}};
  if (error || size <= limits.bytes)
    return std::nullopt;
  auto next = log.string() + "." + time_text();
  if (fs::exists(next, error))
    return std::nullopt; // the next look has another second
  fs::rename(log, next, error);
  if (error)
    return std::nullopt;
  auto old = renamed_of(log);
  for (std::size_t i = std::max(limits.files, 2U) - 1; i < old.size(); ++i)
    fs::remove(old[i], error);
  return rotated_log{who.container_id, log, next};
}

} // namespace

std::string pod_of(const fs::path& directory) {
  auto name = directory.filename().string();
  return name.substr(name.rfind('_') + 1);
}

std::optional<fs::path> newest_log(const fs::path& directory) {
  std::optional<std::uint64_t> newest;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}, end; !error && at != end; at.increment(error))
    newest = std::max(newest, run_of(at->path().filename()));
  return newest ? std::optional(directory / (std::to_string(*newest) + ".log")) : std::nullopt;
}

std::vector<rotated_log> rotate_logs(const std::string& root, const std::vector<writer>& running,
                                     const log_limits& limits) {
  std::map<std::string, fs::path> pods; // by uid
  std::error_code error;
  for (const auto& pod : fs::directory_iterator(root, error))
    pods[pod_of(pod.path())] = pod.path();
  std::vector<rotated_log> out;
  for (const auto& who : running) {
    auto pod = pods.find(who.pod_uid);
    auto log = pod == pods.end() ? std::nullopt : newest_log(pod->second / who.container);
    if (!log) // somebody has deleted it; the runtime knows its name
      out.push_back({who.container_id, {}, {}});
    else if (auto done = rotate(who, *log, limits))
      out.push_back(std::move(*done));
  }
  return out;
}

void restore_log(const rotated_log& log) {
  std::error_code error;
  if (!log.moved_to.empty() && !fs::exists(log.path, error))
    fs::rename(log.moved_to, log.path, error);
}

void link_log(const std::string& root, const std::string& path, const std::string& name) {
  std::error_code error;
  auto folder = fs::path(root).parent_path() / "containers";
  fs::create_directories(folder, error);
  fs::create_symlink(fs::path(path).lexically_relative(folder), folder / name, error);
}

void remove_log(const std::string& root, const std::string& path, const std::string& name) {
  std::error_code error;
  fs::remove(fs::path(root).parent_path() / "containers" / name, error);
  for (const auto& old : renamed_of(path))
    fs::remove(old, error);
  fs::remove(path, error);
}

std::string last_words(const std::string& message, const std::string& log) {
  std::string out;
  if (std::ifstream file(message, std::ios::binary | std::ios::ate); file) {
    auto size = static_cast<std::streamoff>(file.tellg());
    file.seekg(std::max<std::streamoff>(size - longest_message, 0));
    out.resize(static_cast<std::size_t>(std::min(size, longest_message)));
    file.read(out.data(), static_cast<std::streamsize>(out.size()));
    out.resize(static_cast<std::size_t>(file.gcount()));
  }
  if (!out.empty() || log.empty())
    return out;
  auto read = read_log({log}, {.tail = lines_of_log_end}, [&](const std::string& piece) {
    out += piece;
    out.erase(0, out.size() - std::min(out.size(), longest_log_end));
    return true;
  });
  return read ? out : std::string();
}

} // namespace troupe::stream

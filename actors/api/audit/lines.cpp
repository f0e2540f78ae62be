#include "actors/api/audit/lines.hpp"

#include "config/base/printable.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <vector>

namespace troupe::audit {
namespace {

namespace fs = std::filesystem;

constexpr duration gathering = 20ms; // waking the thread and the file costs more than a line does

/// `audit-2026-01-02T03-04-05.006.log` beside `audit.log`: the names sort by time.
std::string name_at(const fs::path& path, instant now) {
  auto seconds = std::chrono::system_clock::to_time_t(now);
  auto ms =
    std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count() % 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[64];
  auto length = std::strftime(text, sizeof text, "%Y-%m-%dT%H-%M-%S", &parts);
  std::snprintf(text + length, sizeof text - length, ".%03d", static_cast<int>(ms));
  return (path.parent_path() / (path.stem().string() + "-" + text + path.extension().string()))
    .string();
}

/// Whether name_at() makes such a name: `audit-webhook.log` is somebody else's.
bool is_put_aside(const fs::path& path, const std::string& name) {
  auto sample = fs::path{name_at(path, instant{})}.filename().string();
  auto time = path.stem().string().size();
  auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  if (name.size() != sample.size() || !name.ends_with(path.extension().string()))
    return false;
  for (std::size_t i = 0; i < name.size(); ++i)
    if (name[i] != sample[i] && (i < time || !is_digit(name[i]) || !is_digit(sample[i])))
      return false;
  return true;
}

/// Not a pipe or a device, nor /dev/stdout, whatever that leads to.
bool can_be_put_aside(const std::string& path) {
  std::error_code none;
  return fs::is_regular_file(path, none) && !path.starts_with("/dev/std");
}

/// A name that no file has: a rename onto one of the same millisecond would lose its events.
std::string put_aside(const fs::path& path) {
  instant at = std::chrono::system_clock::now();
  for (std::error_code none; fs::exists(name_at(path, at), none);)
    at += 1ms;
  return name_at(path, at);
}

} // namespace

lines::lines(lines_settings with) : with_(std::move(with)) {}

result<std::shared_ptr<lines>> lines::open(lines_settings with) {
  std::shared_ptr<lines> out{new lines{std::move(with)}};
  CHECK_RETURN(out->reopen());
  out->thread_ = std::thread{[log = out.get()] { log->run(); }};
  return out;
}

result<void> lines::reopen() {
  if (with_.path == "-") {
    file_ = stdout;
    return {};
  }
  std::error_code none;
  fs::create_directories(fs::path{with_.path}.parent_path(), none);
  file_ = std::fopen(with_.path.c_str(), "ae");
  if (!file_)
    return system_failure("open the log " + with_.path, errno);
  auto size = fs::file_size(with_.path, none);
  size_ = none ? 0 : size;
  if (!can_be_put_aside(with_.path))
    with_.max_bytes = 0;
  return {};
}

lines::~lines() {
  {
    std::lock_guard guard{lock_};
    ended_ = true;
  }
  wake_.notify_one();
  if (thread_.joinable())
    thread_.join();
  if (file_ && file_ != stdout)
    std::fclose(file_);
}

bool lines::say(std::string_view line) {
  auto safe = printable_line(line);
  bool call = false;
  {
    std::lock_guard guard{lock_};
    if (ended_ || waiting_.size() + safe.size() > with_.queue_bytes) {
      dropped_.fetch_add(1, std::memory_order_relaxed);
      return false;
    }
    auto had = std::pair{!waiting_.empty(), crowded()};
    waiting_.append(safe).append(1, '\n');
    ++waiting_lines_;
    call = had != std::pair{true, crowded()};
  }
  if (call)
    wake_.notify_one();
  return true;
}

lines_counts lines::counts() const {
  return {.written = written_.load(std::memory_order_relaxed),
          .dropped = dropped_.load(std::memory_order_relaxed)};
}

void lines::run() {
  std::unique_lock guard{lock_};
  while (!ended_ || !waiting_.empty()) {
    wake_.wait(guard, [&] { return ended_ || !waiting_.empty(); });
    wake_.wait_for(guard, gathering, [&] { return ended_ || crowded(); });
    auto text = std::exchange(waiting_, {});
    auto count = std::exchange(waiting_lines_, 0);
    guard.unlock();
    if (count > 0)
      write(text, count);
    guard.lock();
  }
}

void lines::write(const std::string& text, std::size_t count) {
  if (file_ && file_ != stdout && with_.max_bytes != 0 && size_ != 0
      && size_ + text.size() > with_.max_bytes)
    rotate();
  auto good = file_ && std::fwrite(text.data(), 1, text.size(), file_) == text.size()
              && std::fflush(file_) == 0;
  (good ? written_ : dropped_).fetch_add(count, std::memory_order_relaxed);
  size_ += text.size();
  if (!file_)
    (void)reopen(); // a directory may have come back
}

void lines::rotate() {
  std::fclose(std::exchange(file_, nullptr));
  std::error_code none;
  fs::rename(with_.path, put_aside(with_.path), none);
  (void)reopen();
  tidy();
}

/// Put-aside files that are too many or too old go.
void lines::tidy() const {
  fs::path own{with_.path};
  std::vector<fs::path> all;
  std::error_code none;
  for (const auto& e : fs::directory_iterator{own.parent_path(), none})
    if (is_put_aside(own, e.path().filename().string()))
      all.push_back(e.path());
  std::sort(all.rbegin(), all.rend());
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto age = fs::file_time_type::clock::now() - fs::last_write_time(all[i], none);
    if ((with_.max_backups != 0 && i >= with_.max_backups)
        || (with_.max_age > duration{} && age > with_.max_age))
      fs::remove(all[i], none);
  }
}

} // namespace troupe::audit

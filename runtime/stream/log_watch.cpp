#include "runtime/stream/log_watch.hpp"

#include "runtime/stream/log_names.hpp"

#include <array>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <sys/inotify.h>
#include <unistd.h>
#include <utility>

namespace troupe::stream {
namespace {

class log_watcher {
public:
  log_watcher(std::string root, std::uint64_t most_bytes)
      : root_{std::move(root), 0}, most_bytes_(most_bytes) {}
  log_watcher(const log_watcher&) = delete;
  log_watcher& operator=(const log_watcher&) = delete;
  ~log_watcher() { stop(); }

  std::set<std::string> look() {
    const std::lock_guard alone{mutex_};
    // The root may have been replaced: the kernel tells that only when its last file is closed.
    if (root_watch_ < 0 || !read_events() || add_watch(root_) != root_watch_)
      start_over();
    std::set<std::string> out;
    for (const auto& one : std::exchange(due_, {}))
      visit(one, out);
    return out;
  }

private:
  struct folder {
    std::filesystem::path path;
    int depth = 0; // 0: the root; 1: a pod's; 2: a container's
    bool has_logs() const { return depth == 2; }
    bool operator<(const folder& other) const { return path < other.path; }
  };

  void stop() {
    if (events_ >= 0)
      close(std::exchange(events_, -1));
  }

  void start_over() {
    if (!watched_.empty())
      stop();
    if (events_ < 0)
      events_ = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
    if (events_ < 0)
      complain(errno);
    for (const auto& [watch, one] : std::exchange(watched_, {}))
      due_.insert(one); // it may be gone
    due_.insert(root_);
    root_watch_ = add_watch(root_);
  }

  /// A container's watch ends with its first event: however much it writes, it costs one per look.
  /// Negative: there is none.
  int add_watch(const folder& of) {
    if (events_ < 0)
      return -1;
    const std::uint32_t kinds = of.has_logs()
                                  ? IN_MODIFY | IN_DELETE | IN_MOVE | IN_MOVE_SELF | IN_ONESHOT
                                  : IN_CREATE | IN_MOVED_TO;
    const int watch = inotify_add_watch(events_, of.path.c_str(), kinds | IN_ONLYDIR);
    if (watch >= 0)
      watched_[watch] = of;
    else if (errno != ENOENT && errno != ENOTDIR)
      complain(errno);
    return watch;
  }

  void complain(int error) {
    if (!std::exchange(complained_, true))
      std::cerr << "troupe: cannot watch " + root_.path.string() + ": " + std::strerror(error)
                     + "; logs are polled instead. Raise fs.inotify.max_user_watches and "
                       "fs.inotify.max_user_instances\n";
  }

  /// False: some were lost.
  bool read_events() {
    std::array<char, 4096> bytes{};
    for (ssize_t size = 0; (size = read(events_, bytes.data(), bytes.size())) > 0;)
      for (const char* at = bytes.data(); at < bytes.data() + size;) {
        inotify_event event{};
        std::memcpy(&event, at, sizeof event);
        if ((event.mask & IN_Q_OVERFLOW) != 0)
          return false;
        take(event, at + sizeof event);
        at += sizeof event + event.len;
      }
    return true;
  }

  void take(const inotify_event& event, const char* name) {
    auto found = watched_.find(event.wd);
    if (found == watched_.end())
      return;
    const auto& in = found->second;
    if (in.has_logs())
      due_.insert(in);
    else if (event.len > 0)
      due_.insert({in.path / name, in.depth + 1});
    if ((event.mask & IN_IGNORED) != 0)
      watched_.erase(found);
  }

  /// The watch comes first, so what happens during the look is an event.
  void visit(const folder& one, std::set<std::string>& to) {
    std::error_code error;
    if (add_watch(one) < 0 && std::filesystem::is_directory(one.path, error))
      due_.insert(one);
    if (one.has_logs()) {
      auto log = newest_log(one.path);
      if (!log || std::filesystem::file_size(*log, error) > most_bytes_ || error)
        to.insert(pod_of(one.path.parent_path()));
      return;
    }
    std::filesystem::directory_iterator at{one.path, error};
    if (one.depth == 1 && at == end(at)) // its logs came and went between two looks
      to.insert(pod_of(one.path));
    for (; !error && at != end(at); at.increment(error))
      visit({at->path(), one.depth + 1}, to);
  }

  const folder root_;
  const std::uint64_t most_bytes_;
  std::mutex mutex_;
  int events_ = -1;
  int root_watch_ = -1;
  std::map<int, folder> watched_;
  std::set<folder> due_;
  bool complained_ = false;
};

} // namespace

log_watch watch_logs(std::string root, std::uint64_t most_bytes) {
  return [it = std::make_shared<log_watcher>(std::move(root), most_bytes)] { return it->look(); };
}

} // namespace troupe::stream

#include "actors/kubelet/statics/folder.hpp"

#include "config/pki/files.hpp"

#include <array>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

namespace troupe::kubelet::statics {

folder::folder(std::string path, std::function<void()> changed)
    : path_(std::move(path))
    , events_(inotify_init1(IN_CLOEXEC | IN_NONBLOCK))
    , stop_(eventfd(0, EFD_CLOEXEC)) {
  if (events_ < 0 || stop_ < 0)
    return;
  watcher_ = std::thread{[this, changed = std::move(changed)] {
    std::array<pollfd, 2> on{{{events_, POLLIN, 0}, {stop_, POLLIN, 0}}};
    for (std::array<char, 4096> news{}; on[1].revents == 0;)
      if (poll(on.data(), on.size(), -1) > 0 && ::read(events_, news.data(), news.size()) > 0)
        changed();
  }};
}

folder::~folder() {
  if (watcher_.joinable()) {
    eventfd_write(stop_, 1);
    watcher_.join();
  }
  close(events_);
  close(stop_);
}

result<std::map<std::string, result<std::string>>> folder::read() const {
  namespace fs = std::filesystem;
  // Each time: the directory may be new, or another.
  inotify_add_watch(events_, path_.c_str(),
                    IN_CREATE | IN_CLOSE_WRITE | IN_DELETE | IN_MOVE | IN_MOVE_SELF);
  std::map<std::string, result<std::string>> out;
  auto take = [&](const fs::path& file) {
    std::error_code gone;
    if (!file.filename().string().starts_with('.') && fs::is_regular_file(file, gone))
      out.emplace(file, pki::read_file(file));
  };
  std::error_code wrong;
  for (fs::directory_iterator at{path_, wrong}, end; !wrong && at != end; at.increment(wrong))
    take(at->path());
  if (wrong == std::errc::not_a_directory)
    take(path_);
  else if (wrong && wrong != std::errc::no_such_file_or_directory)
    return system_failure("list it", wrong.value());
  return out;
}

} // namespace troupe::kubelet::statics
